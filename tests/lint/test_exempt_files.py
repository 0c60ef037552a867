"""The baseline's files are exempt wherever they move, and no other file can be."""

from lint_project import LIST, OLD_FILES

BAD_LIST = f"exempt-list {LIST}"


def test_old_and_ignored_files_are_exempt_but_a_copy_is_not(project):
    project.write("build/script", OLD_FILES["src/old-script"])
    project.write("src/copy", OLD_FILES["src/old-script"])
    project.commit()
    assert project.failures() == ["shellcheck src/copy"]


def test_the_list_follows_an_unstaged_move_and_a_deletion(project):
    (project.root / "src/old.py").rename(project.root / "moved.py")
    (project.root / "src/old-script").unlink()
    status = project.git("status", "--short")
    assert project.failures() == [BAD_LIST]
    assert "src/old-script is gone" in project.output
    assert project.failures("--fix") == []
    assert project.read(LIST).splitlines()[1:] == ["moved.py", "src/old.cpp", "src/old.hpp"]
    assert project.read("moved.py") == OLD_FILES["src/old.py"]
    assert project.git("status", "--short") == status


def test_a_moved_file_stays_exempt_when_rewritten_and_its_former_path_does_not(project):
    for source, target in [("src/old-script", "first"), ("first", "second")]:
        project.git("mv", source, target)
        project.commit()
    for path in ("second", "src/old-script"):
        project.write(path, "#!/bin/bash\nls --all $2\n")
    project.commit()
    assert project.failures("--fix") == ["shellcheck src/old-script"]


def test_a_move_may_span_two_commits(project):
    project.write("moved", OLD_FILES["src/old-script"])
    project.commit()
    project.git("rm", "src/old-script")
    project.commit()
    assert project.failures("--fix") == []


def test_listing_a_new_file_does_not_exempt_it(project):
    project.write("new.sh", "#!/bin/bash\nls $2\n")
    project.write(LIST, project.read(LIST) + "new.sh\n")
    assert project.failures() == [BAD_LIST, "shellcheck new.sh"]
    assert "new.sh does not stem from" in project.output


def test_a_clone_without_the_baseline_is_told_what_to_do(project):
    project.write(LIST, f"# baseline {'1' * 40}\n")
    assert project.failures() == ["setup (not run)"]
    assert "git fetch --unshallow" in project.output
