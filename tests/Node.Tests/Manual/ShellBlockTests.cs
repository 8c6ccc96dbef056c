namespace Hhs.Node.Tests.Manual;

/// <summary>The shell blocks of each page do what the page says, typed line by line into one shell with the real executable.</summary>
public sealed class ShellBlockTests
{
    public static TheoryData<string> Pages => [.. Documents().Where(page => ShellLine.Of(Procedure.Read(page)).Length > 0)];

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [MemberData(nameof(Pages))]
    public Task The_shell_examples_of_each_manual_page_run_as_documented(string page) => TypeAsync(Procedure.Read(page));

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public Task The_sample_script_of_all_data_types_runs_as_documented()
    {
        string script = Procedure.Read("samples/types.sh");
        return TypeAsync($"```sh\n{script[script.IndexOf("# A map", StringComparison.Ordinal)..]}```\n");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("false")]
    [InlineData("false | true")]
    [InlineData("echo bread   # prints: bread, milk")]
    [InlineData("echo bread   # fails: bread")]
    [InlineData("echo bread; false   # fails: milk")]
    [InlineData("echo $NEVER_SET")]
    [InlineData("true   # runs until Ctrl-C")]
    public async Task A_shell_example_that_behaves_differently_than_documented_fails_the_check(string line) =>
        await Assert.ThrowsAsync<Xunit.Sdk.TrueException>(() => TypeAsync($"```sh\n{line}\n```\n"));

    [Fact(Timeout = Hang.Test)]
    public Task The_shell_examples_of_one_manual_page_share_variables_and_files() => TypeAsync("""
        ```sh
        FOOD=bread
        cat > list <<'EOF'
        # milk at ws://relay.example:4000
        EOF
        ```
        <!-- not run: it would fail -->
        ```sh
        false
        ```
        ```sh
        echo $FOOD \
          "$(cat list)"   # prints: bread ... milk at ws://127.0.0.1:
        ```
        """);

    private static async Task TypeAsync(string page)
    {
        Platform.NeedsLinux("the pages are for bash and the GNU tools");
        await using var terminal = new Terminal();
        var lines = ShellLine.Of(page);
        Assert.NotEmpty(lines);
        foreach (var line in lines) await terminal.TypeAsync(line);
        await terminal.InterruptAllAsync();
    }

    // HHS_PAGE names one page, for its writer.
    private static IEnumerable<string> Documents()
    {
        if (Environment.GetEnvironmentVariable("HHS_PAGE") is { Length: > 0 } one) return [one];
        string root = Procedure.PathOf("");
        var manual = Directory.EnumerateFiles(Procedure.PathOf("docs"), "*.md", SearchOption.AllDirectories);
        var ofPackages = ((string[])["src", "extensions"]).Select(Procedure.PathOf).SelectMany(Directory.EnumerateDirectories)
            .SelectMany(project => Directory.EnumerateFiles(project, "*.md"));
        return Directory.EnumerateFiles(root, "*.md").Concat(manual).Concat(ofPackages).Select(file => Path.GetRelativePath(root, file)).Order(StringComparer.Ordinal);
    }
}
