using System.Diagnostics;
using System.Text.Json;
using Hhs.Actors.Tests;
using Hhs.Node.Commands;
using Hhs.Node.Output;
using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands.Spaces;

[Trait("Category", "Long")]
public sealed class SealerCommandTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_sealer_takes_over_survives_a_kill_and_a_late_network_and_reports_its_replacement_and_removal()
    {
        await using var town = new RelayedTown();
        await town.StartAsync();
        using var machine = new DataFolder();
        string first = await town.WriteAsync("first");
        await town.WhenFinalAsync(first);

        await using var killed = machine.Start("sealer", town.Link, "--json", Patience);
        string device = JsonElement.Parse(await killed.LineWithAsync("waiting")).GetProperty("device").GetString()!;
        await Eventually.Holds(async () => (await town.RunAsync("show", "town")).Contains("Always-on sealer", StringComparison.Ordinal), "it has a name");
        await town.AppointAsync("--device", device);
        await killed.LineWithAsync("sealing");
        await town.WhenFinalAsync(await town.WriteAsync("second"));
        killed.Kill();
        await killed.EndAsync();
        await Fails(machine, ExitCode.NotFound, "the sealer is not running", "sealer", "--status");

        // The link is used up by now.
        string third = await town.WriteAsync("third");
        town.Disconnect();
        await using var restarted = machine.StartHere("sealer", town.Link);
        await restarted.LineWithAsync("offline");
        Assert.False(await town.IsFinalAsync(third));
        town.Connect();
        await town.WhenFinalAsync(third);
        Assert.Equal(0, await restarted.StopAsync());

        await town.AppointAsync();
        Assert.True(await town.IsFinalAsync(first) && await town.IsFinalAsync(third));
        await using var replaced = machine.StartHere("sealer");
        await replaced.LineWithAsync("replaced");
        await town.RunAsync("members", "town", "remove", device);
        await replaced.LineWithAsync("removed");
        var status = await machine.HhsAsync("sealer", "--status", "--json");
        Assert.Equal((0, "removed"), (status.Code, status.Json[0].GetProperty("state").GetString()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Install_starts_a_service_without_the_link_and_can_be_repeated_after_a_failure()
    {
        Platform.NeedsLinux("systemd");
        await using var town = new RelayedTown();
        await town.StartAsync(map: "Names");
        using var folder = new DataFolder();
        string home = Directory.CreateDirectory(Path.Combine(folder.Path, "100% $ann")).FullName;
        string tool = InstallTool(folder);
        const string Record = "echo \"${0##*/} $*\" >> \"$HOME/calls\"";
        Mock(folder, "systemctl", Record);
        Mock(folder, "loginctl", "exit 1");

        await using var failed = Install();
        Assert.Equal(ExitCode.Failed, await failed.EndAsync());
        Assert.Contains("sudo loginctl enable-linger", failed.Errors, StringComparison.Ordinal);
        Assert.Contains("the rules have no map People", failed.Errors, StringComparison.Ordinal);

        File.Delete(Path.Combine(home, "calls"));
        Mock(folder, "loginctl", Record);
        await using var repeated = Install();
        await repeated.LineWithAsync("It must show the code");
        Assert.Equal(0, await repeated.EndAsync());
        string[] calls =
        [
            "systemctl --user is-active hhs-sealer", "systemctl --user stop hhs-sealer", $"loginctl enable-linger {Environment.UserName}",
            "systemctl --user daemon-reload", "systemctl --user enable --now hhs-sealer",
        ];
        Assert.Equal(calls, File.ReadAllLines(Path.Combine(home, "calls")));
        string unit = File.ReadAllText(Path.Combine(home, ".config/systemd/user/hhs-sealer.service"));
        Assert.Contains($"ExecStart=:\"{tool}\" \"sealer\" \"--data\" \"{folder.Path}/100%% $ann/.hhs-sealer\"\n", unit, StringComparison.Ordinal);
        Assert.DoesNotContain(town.Secret, unit, StringComparison.Ordinal);

        // The path has only the mocks, so the real systemd is out of reach.
        HhsProcess Install() => HhsProcess.StartOther(
            "env", "-u", "XDG_CONFIG_HOME", $"HOME={home}", $"PATH={folder.Path}", tool, "sealer", town.Link, "--install", Patience);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_sealer_refuses_a_bad_link_and_a_folder_with_other_objects()
    {
        await using var town = new RelayedTown();
        await town.StartAsync();
        using var machine = new DataFolder();
        await Fails(machine, ExitCode.NotFound, "there is no sealer in", "sealer");
        await Fails(machine, ExitCode.BadInput, "contains no invitation", "sealer", "http://127.0.0.1/town/");
        await Fails(machine, ExitCode.BadInput, "that is no invitation", "sealer", town.Link[..^5]);
        town.Disconnect();
        await Fails(machine, ExitCode.Network, "within 1 s", "sealer", town.Link, "--timeout", "1");
        await machine.CreateSetAsync("diary");
        await Fails(machine, ExitCode.Refused, "has not joined a space", "sealer", "--status");
        await Fails(machine, ExitCode.BadInput, "needs its own folder", "sealer", town.Link);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Join_takes_an_apps_link_and_tells_a_member_at_once_that_she_has_access()
    {
        await using var town = new RelayedTown();
        await town.StartAsync();
        using var bob = new DataFolder();
        string[] forms = [$"#hhs:{town.Secret}", $"?lang=en&join=hhs%3A{town.Secret}&tab=1", $"#/join/hhs:{town.Secret}/", $"#join=hhs:{town.Secret}>."];
        Assert.All(forms, form => Assert.NotNull(Invitations.Parse($"http://127.0.0.1/{form}").Link));
        await Do(bob, "join", town.Link, "--until-synced");

        town.Disconnect();
        await using var offline = bob.StartHere("join", town.Link, "--timeout", "86400");
        await offline.LineWithAsync("you have access");
    }

    private static string Patience => $"--timeout={Hang.Wait.TotalSeconds}";

    // Lays out the files as 'dotnet tool install' does with a package for one platform, and returns the command.
    private static string InstallTool(DataFolder folder)
    {
        string version = Directory.CreateDirectory(Path.Combine(folder.Path, ".store/hhs/0.1.1")).FullName;
        File.CreateSymbolicLink(Path.Combine(version, "hhs.dll"), Path.Combine(AppContext.BaseDirectory, "hhs.dll"));
        // Another process copies it. A file that this process writes can still be open in a forked child, and then cannot be run (ETXTBSY).
        using var copying = Process.Start("cp", [Path.Combine(AppContext.BaseDirectory, "hhs"), version]);
        copying.WaitForExit();
        return File.CreateSymbolicLink(Path.Combine(folder.Path, "hhs"), Path.Combine(version, "hhs")).FullName;
    }

    private static void Mock(DataFolder folder, string program, string script)
    {
        string file = folder.Write(program, $"#!/bin/sh\n{script}\n");
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }
}
