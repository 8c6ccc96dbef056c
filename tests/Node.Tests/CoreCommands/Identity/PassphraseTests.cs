using System.Text.Json;

namespace Hhs.Node.Tests.Commands;

/// <summary>The executable with an identity that has a passphrase.</summary>
public sealed class PassphraseTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Commands_read_the_passphrase_from_the_environment_or_a_file_descriptor_and_explain_a_missing_one()
    {
        using var data = Locked();
        var missing = await RunAsync(data, passphrase: null, "", "create", "set", "s");
        Assert.Equal(2, missing.Code);
        Assert.Contains("HHS_PASSPHRASE", missing.Errors, StringComparison.Ordinal);
        Assert.Contains("--passphrase-fd", missing.Errors, StringComparison.Ordinal);
        var wrong = await RunAsync(data, "tea", "", "create", "set", "s");
        Assert.Equal(2, wrong.Code);
        Assert.Contains("not the passphrase", wrong.Errors, StringComparison.Ordinal);
        Assert.Equal(2, (await RunAsync(data, passphrase: null, "", "serve", "--listen", "ws://127.0.0.1:0")).Code);
        Assert.Equal(0, (await RunAsync(data, Passphrase, "", "create", "set", "s")).Code);

        var shown = await RunAsync(data, passphrase: null, "", "id", "--json");
        Assert.Equal(0, shown.Code);
        Assert.False(shown.Json[0].GetProperty("created").GetBoolean());

        Platform.NeedsUnix("file descriptors");
        Assert.Equal(2, (await RunAsync(data, Passphrase, "", "add", "s", "a", "--passphrase-fd", "0")).Code);
        Assert.Equal(2, (await RunAsync(data, Passphrase, "", "add", "s", "a", "--passphrase-fd", "3")).Code);   // the runtime has one of that number itself
        string file = data.Write("passphrase", Passphrase + "\n");
        using var shell = System.Diagnostics.Process.Start("sh", ["-c", "exec \"$0\" add s a --passphrase-fd 3 --data \"$1\" 3<\"$2\"", Path.Combine(AppContext.BaseDirectory, "hhs"), data.Path, file]);
        await shell.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(0, shell.ExitCode);
    }

    // Each command waits five seconds for the store before it takes a copy.
    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task Reading_a_store_that_an_app_has_open_needs_the_passphrase_only_for_encrypted_objects()
    {
        using var data = Locked();
        await using var app = await Actors.Node.HhsNode.StartAsync(new() { DataDirectory = data.Path, IdentityPassphrase = () => Passphrase });
        await (await app.MapAsync<string>("notes", isPrivate: true)).PutAsync("1", "zebras");
        await (await app.MapAsync<string>("todos")).PutAsync("1", "bread");
        Assert.Contains("zebras", (await RunAsync(data, Passphrase, "", "show", "notes")).Output, StringComparison.Ordinal);
        var without = await RunAsync(data, passphrase: null, "", "show", "todos");
        Assert.Contains("bread", without.Output, StringComparison.Ordinal);
        Assert.Contains("private objects are not read", without.Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Commands_that_a_running_node_executes_need_no_passphrase()
    {
        using var data = Locked();
        await using var serving = HhsProcess.StartWith(("HHS_PASSPHRASE", Passphrase), "serve", "--listen", "ws://127.0.0.1:0", "--data", data.Path);
        await serving.LineWithAsync("listening");
        foreach (string[] command in (string[][])[["create", "set", "s", "--private"], ["add", "s", "a"], ["show", "s"], ["id", "--card"]])
        {
            var done = await data.HhsAsync(command);
            Assert.True(done.Code == 0, done.Errors);
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task A_new_passphrase_is_read_twice_and_an_empty_one_removes_it()
    {
        using var data = Locked();
        string file = Path.Combine(data.Path, "identity.json"), before = File.ReadAllText(file);
        foreach (string input in (string[])["", $"{Passphrase}\n", $"{Passphrase}\none\ntwo\n", "tea\none\none\n"])
        {
            Assert.Equal(2, (await RunAsync(data, passphrase: null, input, "id", "--new-passphrase")).Code);
            Assert.Equal(before, File.ReadAllText(file));
        }
        Assert.Equal(2, (await RunAsync(data, passphrase: null, "", "id", "--new-passphrase", "--card")).Code);

        var removed = await RunAsync(data, passphrase: null, $"{Passphrase}\n\n\n", "id", "--new-passphrase");
        Assert.True(removed.Code == 0, removed.Errors);
        Assert.Contains("Earlier copies and backups", removed.Output, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync(data, passphrase: null, "", "create", "set", "s")).Code);

        var set = await RunAsync(data, passphrase: null, "one two\none two\n", "id", "--new-passphrase", "--json");   // at its full cost
        Assert.True(set.Json[0].GetProperty("passphrase").GetBoolean(), set.Errors);
        var written = JsonDocument.Parse(File.ReadAllText(file)).RootElement;
        Assert.Equal((262_144, 3), (written.GetProperty("memoryKiB").GetInt32(), written.GetProperty("passes").GetInt32()));
        Assert.Equal(2, (await RunAsync(data, passphrase: null, "", "add", "s", "a")).Code);
    }

    private static DataFolder Locked()
    {
        var data = new DataFolder();
        string file = data.Write("identity.json",
            """{"suite":"ed25519-with-passphrase","publicKey":"A6EHv/POEL4dcN0Y50vAmWfk1jCbpQ1fHdyGZBJVMbg=","memoryKiB":8,"passes":1,"salt":"AQIDBAUGBwgJCgsMDQ4PEA==","sealedKey":"TqjoCpULdgzzM1+I4iLZTr2uTjcTZfok9WAz3L3RnwGaUuG6awX5iWkSzoBcHB/B"}""");
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return data;
    }

    private static async Task<HhsProcess.Outcome> RunAsync(DataFolder data, string? passphrase, string input, params string[] arguments)
    {
        await using var hhs = HhsProcess.StartWith(("HHS_PASSPHRASE", passphrase ?? ""), [.. arguments, "--data", data.Path]);
        await hhs.Input.WriteAsync(input);
        hhs.Input.Close();
        string output = await hhs.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
        return new(await hhs.EndAsync(), output, hhs.Errors);
    }

    private const string Passphrase = "caf\u00e9 au lait";
}
