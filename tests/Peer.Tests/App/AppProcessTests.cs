using System.Runtime.InteropServices;
using System.Text.Json;
using Hhs.Actors.Journal;

namespace Hhs.Peer.Tests.App;

/// <summary>An app in a process of its own, which the system kills and suspends.</summary>
public sealed class AppProcessTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public Task An_app_that_is_killed_while_writing_keeps_every_completed_write() => KillAsync(3);

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public Task Many_kills_of_an_app_lose_no_completed_write() => KillAsync(Edition.Of(50, small: 15));

    [Fact(Timeout = Hang.Test)]
    public async Task A_suspended_app_keeps_its_folder_and_syncs_both_ways_when_it_wakes()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGSTOP");
        var relay = await RelayAsync();
        var (phone, laptop) = (Run(AppProcess.Built, $"{relay.Address()}"), Start("laptop", relay));
        var todos = laptop.Map("todos", TodoJson.Default.Todo);
        await todos.JoinAsync(await phone.AskAsync("invite"));
        Assert.True(await laptop.SyncAsync(Hang.Wait, Cancel));

        await phone.SignalAsync("STOP");
        Assert.Contains("in use by another process", Assert.Throws<JournalException>(() => Start("app").KeyId).Message, StringComparison.Ordinal);
        await todos.PutAsync("bread", new("bread"));
        Assert.True(await laptop.SyncAsync(Hang.Wait, Cancel));
        await phone.SignalAsync("CONT");

        Assert.Equal("1", await phone.AskAsync("fill tea 1"));
        Assert.Equal("True", await phone.AskAsync(Sync));
        Assert.Equal("bread tea0", await phone.AskAsync("show"));
        await phone.KillAsync();
        Assert.True(await laptop.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(2, await todos.CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_depends_only_on_the_expected_libraries_and_works_without_libsodium_dynamic_code_and_the_logins_code()
    {
        using var needs = JsonDocument.Parse(await File.ReadAllTextAsync(Path.Join(AppContext.BaseDirectory, "Hhs.DeviceProgram.deps.json"), Cancel));
        string[] libraries = [.. needs.RootElement.GetProperty("libraries").EnumerateObject().Select(library => library.Name.Split('/')[0])];
        string[] managed =
        [
            "ADRaffy.ENSNormalize", "BouncyCastle.Cryptography", "Hhs.DeviceProgram", "Hhs.Groups", "Hhs.Login", "Hhs.Loop", "Hhs.Model", "Hhs.Peer",
            "Hhs.Protocols", "Hhs.Replicas", "Hhs.Sqlite",
        ];
        Assert.Equal([.. managed, "libsodium"], libraries.Where(name => !name.StartsWith("SQLite", StringComparison.Ordinal)).Order(StringComparer.Ordinal));

        // Without the list of its libraries, the program takes those of its folder.
        string copy = Directory.CreateDirectory(FolderOf("program")).FullName;
        string[] files = [AppProcess.FileName, "Hhs.DeviceProgram.runtimeconfig.json", .. managed.Except(["Hhs.Login"]).Select(name => $"{name}.dll")];
        foreach (string file in files) File.Copy(Path.Join(AppContext.BaseDirectory, file), Path.Join(copy, file));
        string native = Path.Join(AppContext.BaseDirectory, "runtimes", PortableRuntime, "native");
        foreach (string file in Directory.GetFiles(AppContext.BaseDirectory, "SQLitePCLRaw*").Concat(Directory.GetFiles(native, "*e_sqlite3*")))
            File.Copy(file, Path.Join(copy, Path.GetFileName(file)));
        await QueryAndSyncAsync(Path.Join(copy, AppProcess.FileName), "BouncyCastle", "a");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task NativeAOT_publishes_an_app_without_a_warning_and_its_queries_enums_rules_and_sync_work()
    {
        // Its own artifacts path leaves the files alone with which other tests run.
        var (code, output) = await AppProcess.RunAsync(
            "dotnet", "publish", Checkout.At("tests/Support/DeviceProgram"), "--use-current-runtime", "--disable-build-servers", "--artifacts-path", FolderOf("built"),
            "-o", FolderOf("program"), "-p:Native=true", "-p:RunAnalyzers=false", "-warnaserror", "-v:q");
        Assert.SkipWhen(output.Contains("Platform linker", StringComparison.Ordinal), "neither gcc nor clang is installed");
        Assert.True(code == 0, output);
        Assert.Empty(Directory.GetFiles(FolderOf("program"), "Hhs.*.dll"));

        string program = Path.Join(FolderOf("program"), AppProcess.FileName);
        await QueryAndSyncAsync(program, "libsodium", "a");
        foreach (string file in Directory.GetFiles(FolderOf("program"), "libsodium.*")) File.Delete(file);
        await QueryAndSyncAsync(program, "BouncyCastle", "b");
    }

    private async Task QueryAndSyncAsync(string program, string curves, string name)
    {
        var relay = await RelayAsync();
        var app = Ended(new AppProcess(program, FolderOf(name), $"{relay.Address()}"));
        Assert.Equal(curves, await app.AskAsync("curves"));
        Assert.Equal("9", await app.AskAsync("fill k 9"));
        Assert.Equal("k2 k8 k6; 3 urgent; by name: True", await app.AskAsync("query"));
        Assert.Equal("Normal; 3 at 1.1; Keep calm.", await app.AskAsync("rules"));
        string invitation = await app.AskAsync("invite");
        Assert.Equal("True", await app.AskAsync(Sync));
        await app.KillAsync();

        var other = Start($"other than {name}", relay);
        var todos = other.Map("todos", TodoJson.Default.Todo);
        await todos.JoinAsync(invitation);
        Assert.True(await other.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(9, await todos.CountAsync());
    }

    private async Task KillAsync(int kills)
    {
        var acknowledged = new List<string>();
        for (int round = 0; ; round++)
        {
            var app = Run(AppProcess.Built);
            Assert.Empty(acknowledged.Except((await app.AskAsync("show")).Split(' ')));
            if (round == kills) return;
            acknowledged.Add(await app.AskAsync($"write {round}"));
            for (int more = round * 7 % 40; more > 0; more--) acknowledged.Add(await app.ReadAsync());
            acknowledged.AddRange(await app.KillAsync());
        }
    }

    private AppProcess Run(string program, params string[] relays) => Ended(new AppProcess(program, FolderOf("app"), relays));

    private static string PortableRuntime =>
        $"{(OperatingSystem.IsWindows() ? "win" : OperatingSystem.IsMacOS() ? "osx" : "linux")}-{RuntimeInformation.RuntimeIdentifier.Split('-')[^1]}";

    private static string Sync => $"sync {(int)Hang.Wait.TotalSeconds}";
}
