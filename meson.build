project('waggle', 'cpp', 'c',
  version: '0.4.0',  # After a change, run python3 -m tools.dev.version.
  meson_version: '>=1.0.0',
  license: 'Apache-2.0',
  default_options: [
    'debug=false', 'optimization=2', 'warning_level=2',
    'b_ndebug=false', 'b_pch=true', 'b_staticpic=false', 'b_pie=true', 'default_library=static',
  ])

# The index of the house. Directions: base <- storage, cluster <- actors <- net <- tools (checked by tests/tidy).
root_inc = include_directories('.')
cpp = meson.get_compiler('cpp')
# Debian 12's Meson has no cpp_std for this standard.
add_global_arguments('-std=c++23', language: 'cpp')
add_project_arguments(cpp.get_supported_arguments(
  '-Wno-unused-parameter', '-Wno-missing-field-initializers', '-Wnon-virtual-dtor', '-fno-omit-frame-pointer'),
  language: 'cpp')
add_project_arguments('-pthread', '-DBOOST_ASIO_SEPARATE_COMPILATION', language: 'cpp')
# Debian's hardening (dpkg-buildflags), with b_pie above. The sanitizers do not intercept the fortified functions.
add_global_arguments('-fstack-protector-strong', '-Wformat', '-Werror=format-security', language: 'cpp')
if get_option('optimization') != '0' and get_option('b_sanitize') == 'none'
  add_global_arguments('-D_FORTIFY_SOURCE=2', language: 'cpp')
endif
if meson.version().version_compare('>=1.4') and not get_option('fuzzers')
  # Meson turns libstdc++'s assertions on with ours. CAF trips one whenever it spawns an actor without arguments.
  add_global_arguments('-U_GLIBCXX_ASSERTIONS', language: 'cpp')
endif
add_project_link_arguments('-Wl,-z,relro', '-Wl,-z,now', language: 'cpp')
if host_machine.cpu_family() != 'x86_64'
  # As on x86-64, so that replicas compute and store the same bytes on every architecture.
  add_global_arguments('-fsigned-char', '-ffp-contract=off', language: 'cpp')
endif
if cpp.get_id() == 'gcc'
  # False positives of GCC 12, in std::string (GCC bug 105329) and in Asio's coroutine frames (GCC bug 104475).
  add_global_arguments('-Wno-restrict', '-Wno-mismatched-new-delete', language: 'cpp')
  # This one reports every function that returns a reference and is given a temporary, such as a key to look up.
  add_global_arguments(cpp.get_supported_arguments('-Wno-dangling-reference'), language: 'cpp')
  # A GCC that was built for an old glibc, as conda-forge's is, times every wait by the time of day, so a clock that
  # steps back would prolong it. With -Wp the linter, which reads Debian's C++ library, does not take the macro.
  if cpp.get_define('_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT', prefix: '#include <version>') == ''
    add_global_arguments('-Wp,-D_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1', language: 'cpp')
  endif
  # In a unity file GCC takes every source file for a header.
  add_global_arguments('-Wno-subobject-linkage', language: 'cpp')
  # The compiler collects garbage only above 1 GiB, which saves a tenth of its time on a unity file.
  add_global_arguments('--param=ggc-min-heapsize=1048576', language: 'cpp')
  # Warnings are errors in the configuration that is tested; another compiler's new warning must not stop a user.
  tested = cpp.version().startswith('16.') and host_machine.cpu_family() == 'x86_64'
  if tested and get_option('optimization') == '2' and get_option('b_sanitize') == 'none'
    add_global_arguments('-Werror', language: 'cpp')
  endif
endif
use_pch = cpp.get_id() == 'gcc' and get_option('b_pch')
if use_pch
  add_project_arguments('-fpch-deps', language: 'cpp')
  # Later releases of GCC turn these on at -O2, and refuse a precompiled header to `cold_code` if it lacks them.
  add_project_arguments(cpp.get_supported_arguments('-munroll-only-small-loops', '-mvzeroupper', '-mearly-ra=all'),
    language: 'cpp')
endif
# For code that no search and no write waits for: a quarter less compile time.
cold_code = get_option('optimization') in ['2', '3'] ? ['optimization=1'] : []
version_arg = '-DWAGGLE_VERSION="@0@"'.format(meson.project_version())
if get_option('b_sanitize') != 'none'
  add_project_arguments('-DWAGGLE_SANITIZED=1', language: 'cpp')
  # ThreadSanitizer doesn't model fences; g++ warns of those in Asio, where a mutex does the same work.
  add_project_arguments(cpp.get_supported_arguments('-Wno-tsan'), language: 'cpp')
endif

if get_option('fuzzers')
  # Instruments every library; a program gets libFuzzer's main only when it links with -fsanitize=fuzzer (tests/fuzz).
  # A finding must end the program, and its place must have a line number.
  add_global_arguments('-fsanitize=fuzzer-no-link', '-fno-sanitize-recover=all', '-fno-sanitize=vptr',
    '-gline-tables-only', '-D_GLIBCXX_ASSERTIONS', language: 'cpp')
  add_global_link_arguments('-fno-sanitize=vptr', language: 'cpp')
endif

meson.override_find_program('waggle-unity', find_program('tools/precompiled/unity.py'))
foreach name : ['base', 'auth', 'config', 'metrics', 'graphql', 'graph_query']
  set_variable(name + '_dep', subproject(name).get_variable(name + '_dep'))
endforeach

# One place that names every third-party library (docs/internals/architecture.md, "Dependencies").
threads_dep = dependency('threads')
openssl_dep = dependency('openssl')
boost_dep = declare_dependency(
  dependencies: [cpp.find_library('boost_context'), cpp.find_library('boost_json')])
caf_dep = declare_dependency(dependencies: [cpp.find_library('caf_core'), threads_dep])
rocksdb_dep = dependency('rocksdb')
lz4_dep = dependency('liblz4')
roaring_dep = cpp.find_library('roaring')
zlib_dep = dependency('zlib')
zstd_dep = dependency('libzstd')
zip_dep = dependency('libzip')
hdf5_dep = dependency('hdf5-serial', include_type: 'system')
nghttp2_dep = dependency('libnghttp2')
hwy_dep = dependency('libhwy')
faiss_dep = declare_dependency(dependencies: [
  cpp.find_library('faiss'), dependency('openblas'), cpp.find_library('gomp', required: false)])
icu_dep = [dependency('icu-uc'), dependency('icu-i18n')]
stemmer_dep = cpp.find_library('stemmer')
uchardet_dep = dependency('uchardet')
pugixml_dep = dependency('pugixml')
yaml_dep = dependency('yaml-cpp')
toml_dep = dependency('tomlplusplus')
cmark_dep = dependency('libcmark')
spdlog_dep = dependency('spdlog')
fmt_dep = dependency('fmt')
argon2_dep = dependency('libargon2')
jose_dep = dependency('jose')
cli11_dep = dependency('CLI11')

doctest_dep = dependency('doctest', required: false)
rapidcheck_dep = cpp.find_library('rapidcheck', required: false)

subdir('tools/precompiled')
subdir('storage')
subdir('cluster')
subdir('actors')
subdir('net')
subdir('tools')
subdir('deploy')
if get_option('tests')
  subdir('tests')
endif
