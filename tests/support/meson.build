# LD_PRELOAD library of tests/recovery. It stands in front of the C library, so it is built without sanitizers.
shared_library('faultfs', 'faultfs.c', name_prefix: '', dependencies: cpp.find_library('dl', required: false),
  c_args: '-U_FILE_OFFSET_BITS',
  override_options: ['b_sanitize=none', 'c_std=gnu11', 'b_lundef=false'])
shared_library('skewed_clock', 'skewed_clock.c', name_prefix: '', dependencies: cpp.find_library('dl', required: false),
  override_options: ['b_sanitize=none', 'c_std=gnu11', 'b_lundef=false'])
shared_library('fake_dns', 'fake_dns.c', name_prefix: '', dependencies: cpp.find_library('dl', required: false),
  override_options: ['b_sanitize=none', 'c_std=gnu11', 'b_lundef=false'])
executable('spoil-state',
  custom_target(kwargs: core_unit, output: 'spoil_state.unity.cpp', input: ['spoil_state.cpp']),
  include_directories: root_inc, dependencies: kv_dep)
