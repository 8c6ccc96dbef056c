using System.IO.Enumeration;

namespace Hhs.Repository.Tests;

/// <summary>The scripts by which <c>.ci/quick</c> and <c>.ci/run</c> choose the tests of the changed folders.</summary>
public sealed class ChangedFolderTests
{
    /// <summary>Each row has the start of a source's path, and then the paths of its tests.</summary>
    internal static IEnumerable<string[]> Rows => Repository.Lines(".ci/test-folders.txt")
        .Where(line => line.Length > 0 && line[0] != '#')
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    [Fact]
    [Refuses(".ci/test-folders.txt", "src/Gone/ tests/Model.Tests")]
    [Refuses(".ci/test-folders.txt", "src/Model/ tests/Model.Tests/Gone*.cs")]
    public void Each_path_in_the_table_of_test_folders_exists()
    {
        var missing = Rows.Some().SelectMany(row => row)
            .Where(path => !Repository.Files.Any(file => FileSystemName.MatchesSimpleExpression(path + "*", file, ignoreCase: false)));
        Rule.NoneOf(missing, "correct the row in .ci/test-folders.txt");
    }

    [Theory, OwnSamples]
    [InlineData("src/Model/Dag/Entry.cs", "tests/Model.Tests DagTests")]
    [InlineData("src/Model/Dag/Clocks/New.cs", "tests/Model.Tests DagTests")]
    [InlineData("src/Model/Reject.cs", "tests/Model.Tests RejectTests")]
    [InlineData("src/Replicas/Features/History/New.cs", "tests/Actors.Tests UndoTests", "tests/Model.Tests PatchTests")]
    [InlineData("src/Model/Admission/New.cs", "tests/Actors.Tests UndoTests")]
    [InlineData("extensions/Sql/Rows/New.cs", "extensions/Sql.Tests RowTests")]
    [InlineData("tests/Model.Tests/Dag/Helper.cs", "tests/Model.Tests DagTests")]
    [InlineData("src/Model/Dag/README.md")]
    [InlineData("src/Model/Features/Untested/New.cs")]
    public void A_changed_file_chooses_the_tests_of_its_folder_its_feature_and_its_rows(string file, params string[] classes)
    {
        using var checkout = Committed();
        checkout.Write(file, "// changed\n");
        Assert.Equal(classes, checkout.Run("bash .ci/changed HEAD"));
    }

    [Fact, OwnSamples]
    public void The_tests_of_the_most_changed_folder_come_first_and_a_moved_file_counts_as_one_line()
    {
        using var checkout = Committed();
        checkout.Run("git mv src/Model/Dag/Entry.cs src/Model/Dag/Moved.cs");
        checkout.Write("src/Model/Reject.cs", "1\n2\n");
        checkout.Write("extensions/Sql/Rows/New.cs", "1\n2\n3\n");
        Assert.Equal(["extensions/Sql.Tests RowTests", "tests/Model.Tests RejectTests", "tests/Model.Tests DagTests"], checkout.Run("bash .ci/changed HEAD"));
    }

    [Fact, OwnSamples]
    public void An_unknown_commit_is_refused()
    {
        using var checkout = Committed();
        Assert.Equal(["'nowhere' is not a commit of this clone", "refused"], checkout.Run("bash .ci/changed nowhere 2>&1 || echo refused"));
    }

    [Theory, OwnSamples]
    [InlineData("", "Slow.A", "Slow.B", "Outer+New.A", "Fast.A")]
    [InlineData("135", "Slow.A", "Outer+New.A", "Fast.A")]
    [InlineData("29", "Fast.A")]
    public void Tests_are_picked_in_the_order_of_their_classes_while_they_fit_into_the_time(string seconds, params string[] picked)
    {
        using var checkout = new ScriptCheckout("pick");
        checkout.Write(".ci/test-seconds.txt", "# seconds\nSql.Tests Slow 100\nSql.Tests Fast 5\n");
        checkout.Write("classes", "extensions/Sql.Tests Slow\nextensions/Sql.Tests New\nextensions/Sql.Tests Fast\nextensions/Sql.Tests Slow\n");
        string[] tests = ["Fast.A", "Unchanged.A", "Outer+New.A", "Slow.A", "Slow.B"];
        string[] names = [.. tests.Select(test => $"Hhs.Sql.Tests.Rows.{test}"), "Hhs.Model.Tests.Fast.A"];
        Assert.Equal(picked.Select(test => $"Hhs.Sql.Tests.Rows.{test}"), checkout.Run($"bash .ci/pick classes {seconds}", names));
    }

    private static ScriptCheckout Committed()
    {
        var checkout = new ScriptCheckout("changed");
        checkout.Write(".ci/test-folders.txt", "# rows\n\nsrc/Model/Admission/   tests/Actors.Tests/Features/*/Undo*.cs\n");
        checkout.Write("src/Model/Dag/Entry.cs", string.Join('\n', Enumerable.Range(0, 50)));
        string[] tests =
        [
            "tests/Model.Tests/RejectTests", "tests/Model.Tests/Dag/DagTests", "tests/Model.Tests/Features/History/PatchTests",
            "tests/Actors.Tests/Features/History/UndoTests", "extensions/Sql.Tests/Rows/RowTests",
        ];
        foreach (string test in tests) checkout.Write($"{test}.cs", $"public sealed class {Path.GetFileName(test)}\n{{\n    [Fact]\n}}\n");
        checkout.Run("git init -q; git add .; git -c user.name=Ann -c user.email=ann@git.example commit -q --no-gpg-sign -m first");
        return checkout;
    }
}
