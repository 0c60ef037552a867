# One version of C-raft on every platform (ADR 0126): the system's if it is that one, else Debian's source package.
raft_version = '0.22.1'
raft_dep = dependency('raft', version: '==' + raft_version, required: false, include_type: 'system')
if not raft_dep.found()
  raft_unit = configure_file(output: 'raft.c',
    command: [find_program('/usr/bin/python3', 'python3'), files('prepare.py'), raft_version, '@OUTPUT@'])
  raft_dep = declare_dependency(include_directories: include_directories('.', is_system: true),
    link_with: static_library('craft', raft_unit,
      c_args: ['-D_GNU_SOURCE', '-DNDEBUG', '-w', '-fno-omit-frame-pointer', '-fstack-protector-strong']))
endif
