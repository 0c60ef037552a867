subdir('wagglectl')
subdir('waggled')
if get_option('tests')
  subdir('mock-hub')
  subdir('bench')
endif
