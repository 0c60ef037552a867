# One version of mimalloc on every platform (ADR 0127): the system's if it is that one, else Debian's source package.
mimalloc_headers = declare_dependency()
if cpp.get_define('MI_MALLOC_VERSION', prefix: '#include <mimalloc.h>') == '209'
  mimalloc_dep = cpp.find_library('mimalloc')
else
  mimalloc_unit = configure_file(output: 'mimalloc.c',
    command: [find_program('/usr/bin/python3', 'python3'), files('prepare.py'), '@OUTPUT@'])
  mimalloc_headers = declare_dependency(include_directories: include_directories('.', is_system: true))
  mimalloc_dep = declare_dependency(link_whole: static_library('mimalloc', mimalloc_unit,
    dependencies: mimalloc_headers, include_directories: include_directories('mimalloc-2.0.9/include'),
    c_args: ['-DMI_MALLOC_OVERRIDE', '-DNDEBUG', '-w', '-fno-builtin-malloc', '-ftls-model=initial-exec',
      '-fno-omit-frame-pointer', '-fstack-protector-strong']))
endif
# A sanitizer brings its own malloc.
if get_option('b_sanitize') != 'none'
  mimalloc_dep = declare_dependency()
endif
