using System.Text.Json;

namespace Hhs.Node.Tests.Commands;

/// <summary>Where data and identity are, whoever starts the command and from where.</summary>
public sealed class DataFolderTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_tilde_in_the_data_directory_is_expanded_to_the_home_folder()
    {
        Platform.NeedsUnix("the variable HOME");
        using var home = new DataFolder();
        string config = home.Write("hhs.conf", "hhs.data-directory = \"~/configured\"");
        Assert.Equal(Path.Combine(home.Path, ".hhs", "identity.json"), await FileAsync());
        Assert.Equal(Path.Combine(home.Path, "asked", "identity.json"), await FileAsync("--data=~/asked"));
        Assert.Equal(Path.Combine(home.Path, "configured", "identity.json"), await FileAsync("--config", config));

        async Task<string?> FileAsync(params string[] options)
        {
            await using var id = HhsProcess.StartWith(("HOME", home.Path), ["id", "--json", .. options]);
            return JsonDocument.Parse(await id.LineWithAsync("file")).RootElement.GetProperty("file").GetString();
        }
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task File_arguments_of_commands_expand_a_tilde_to_the_home_folder()
    {
        Platform.NeedsUnix("the variable HOME");
        using var home = new DataFolder();
        home.Write("hhs.conf", "");
        home.Write("sale.json", """{"do":["stock add -1"]}""");
        foreach (string[] command in (string[][])
            [["create", "space", "shop", "--config=~/hhs.conf"], ["member", "shop", "stock", "counter"], ["tx", "shop", "--file=~/sale.json"], ["backup", "~/copy.db"], ["restore", "~/copy.db", "--replace"], ["verify", "--salvage=~/saved"]])
        {
            await using var hhs = HhsProcess.StartWith(("HOME", home.Path), command);
            Assert.True(await hhs.EndAsync() == 0, hhs.Errors);
        }
        Assert.False(Directory.Exists("~"));
        await using var serving = HhsProcess.StartWith(("HOME", home.Path), "serve", "--listen", "wss://127.0.0.1:0", "--tls-cert=~/none.pem");
        Assert.NotEqual(0, await serving.EndAsync());
        Assert.Contains(Path.Combine(home.Path, "none.pem"), serving.Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Without_a_home_folder_commands_fail_and_create_no_identity_in_the_working_directory()
    {
        Platform.NeedsUnix("the variable HOME");
        foreach (string[] command in (string[][])[["id"], ["list"], ["id", "--data=~/hhs"]])
        {
            await using var homeless = HhsProcess.StartWith(("HOME", "/nonexistent"), command);
            Assert.Equal(ExitCode.BadInput, await homeless.EndAsync());
            Assert.Contains("no home folder", homeless.Errors, StringComparison.Ordinal);
        }
        Assert.False(Directory.Exists(".hhs"));
    }
}
