# What `meson install` adds to the two programs: see docs/operations/install.md.
prefix = get_option('prefix')
share_dir = get_option('datadir')
doc_dir = share_dir / 'doc/waggle'
# The default prefix uses /etc, as the package does. An absolute --sysconfdir overrides either root.
config_dir = (prefix == '/usr/local' ? '/' : prefix) / get_option('sysconfdir') / 'waggle'
install_paths = {'bin_dir': prefix / get_option('bindir'), 'config_dir': config_dir, 'doc_dir': prefix / doc_dir}
embedder_dir = share_dir / 'waggle/embedder'

meson.add_install_script('install_config.sh', files('config/waggled.yml'), config_dir / 'waggled.yml')
configure_file(input: 'systemd/waggled.service.in', output: 'waggled.service', configuration: install_paths,
  install_dir: 'lib/systemd/system')
install_data('systemd/waggle.sysusers', rename: 'waggle.conf', install_dir: 'lib/sysusers.d')

foreach unit : ['waggle-embedder.service', 'waggle-extract.service']
  configure_file(input: 'systemd' / unit + '.in', output: unit,
    configuration: install_paths + {'embedder_dir': prefix / embedder_dir}, install_dir: 'lib/systemd/system')
endforeach
install_subdir('../tools/embedder', strip_directory: true, install_dir: embedder_dir,
  exclude_files: ['README.md', 'up.sh'], exclude_directories: ['waggle_embedder/__pycache__', 'waggle_extract/__pycache__'])
# A relative link also works in a staging directory.
install_symlink('waggle-extract', install_dir: get_option('bindir'),
  pointing_to: (get_option('bindir') == 'bin' ? '..' : prefix) / embedder_dir / 'waggle-extract')

install_data('../README.md', '../CHANGELOG.md', install_dir: doc_dir)
install_subdir('../docs', install_dir: doc_dir)
install_subdir('config', strip_directory: true, install_dir: doc_dir / 'examples')
install_subdir('monitoring', install_dir: share_dir / 'waggle')

# The programs print their own man pages and completions, so that neither can drift from the command line.
man_from_help = [find_program('/usr/bin/python3', 'python3'), files('man/from_help.py')]
zsh_autoload = find_program('zsh_autoload.sh')
installables = []
foreach name, completion : {'waggled': [waggled_exe, '--completion'], 'wagglectl': [wagglectl_exe, 'completion']}
  program = completion[0]
  appendix = configure_file(input: 'man' / name + '.man.in', output: name + '.man', configuration: install_paths)
  installables += [
    program,
    custom_target(name + '-man', output: name + '.1', input: appendix, capture: true,
      command: [man_from_help, program, meson.project_version(), '@INPUT@'],
      install: true, install_dir: get_option('mandir') / 'man1'),
    custom_target(name + '-bash', output: name, command: [completion, 'bash'], capture: true,
      install: true, install_dir: share_dir / 'bash-completion/completions'),
    custom_target(name + '-zsh', output: '_' + name, command: [zsh_autoload, completion, 'zsh'], capture: true,
      install: true, install_dir: share_dir / 'zsh/site-functions'),
    custom_target(name + '-fish', output: name + '.fish', command: [completion, 'fish'], capture: true,
      install: true, install_dir: share_dir / 'fish/vendor_completions.d'),
  ]
endforeach

# Everything that `meson install --no-rebuild` needs.
alias_target('installables', installables)
