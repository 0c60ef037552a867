subdir('raft')
subdir('control')
