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
        await Fails(machine, ExitCode.Network, "changes cannot reach this device", "sealer", "--status");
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
    public async Task Status_fails_and_names_the_cause_while_the_sealers_disk_is_full()
    {
        using var machine = new DataFolder();
        bool isMounted = OperatingSystem.IsLinux() && Run("mount", "-t", "tmpfs", "-o", "size=16m,mode=700", "tmpfs", machine.Path);
        Assert.SkipUnless(isMounted, "no right to mount a disk");
        try
        {
            await using var town = new RelayedTown();
            await town.StartAsync();
            await using var sealer = machine.StartHere("sealer", town.Link, "--json", Patience);
            await town.AppointAsync("--device", await DeviceOfAsync(town, sealer));
            await sealer.LineWithAsync("sealing");
            await Eventually.Holds(async () => (await machine.HhsAsync("sealer", "--status")).Code == 0, "the sealer works");

            Assert.False(Run("cp", "/dev/zero", Path.Combine(machine.Path, "filler")));
            int notes = 0;
            await Eventually.Holds(async () =>
            {
                await town.WriteAsync($"note{notes++}");
                var status = await machine.HhsAsync("sealer", "--status");
                if (status.Code != ExitCode.Store || !status.Errors.Contains("disk is full", StringComparison.Ordinal)) return false;
                return (await machine.HhsAsync("peers")).Errors.Contains("this node is not ready", StringComparison.Ordinal);
            }, "both commands report the full disk");
        }
        finally
        {
            Run("umount", "--lazy", machine.Path);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Install_works_with_an_apostrophe_in_the_tools_path_and_a_config_folder_that_systemd_does_not_know()
    {
        Platform.NeedsLinux("systemd");
        await using var town = new RelayedTown();
        await town.StartAsync();
        using var folder = new DataFolder();
        string tool = InstallTool(Directory.CreateDirectory(Path.Combine(folder.Path, "ann's tools")).FullName);
        Mock(folder, "systemctl", "echo \"$*\" >> \"$HOME/calls\"");
        Mock(folder, "loginctl", "exit 0");

        await using var install = HhsProcess.StartOther(
            "env", $"XDG_CONFIG_HOME={folder.Path}/xdg", $"HOME={folder.Path}", $"PATH={folder.Path}", tool, "sealer", town.Link, "--install", Patience);
        Assert.Equal(0, await install.EndAsync());

        string unit = $"{folder.Path}/xdg/systemd/user/hhs-sealer.service";
        Assert.Contains($"--user enable --now {unit}", File.ReadAllLines(Path.Combine(folder.Path, "calls")));
        Assert.Contains($$""" "-c" "exec \"$0\" \"$@\"" "{{tool}}" "sealer" """, File.ReadAllText(unit), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Install_starts_a_service_without_the_link_and_can_be_repeated_after_a_failure()
    {
        Platform.NeedsLinux("systemd");
        await using var town = new RelayedTown();
        await town.StartAsync(map: "Names");
        using var folder = new DataFolder();
        string home = Directory.CreateDirectory(Path.Combine(folder.Path, "100% $ann")).FullName;
        string tool = InstallTool(folder.Path);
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
    private static string InstallTool(string folder)
    {
        string version = Directory.CreateDirectory(Path.Combine(folder, ".store/hhs/0.1.1")).FullName;
        File.CreateSymbolicLink(Path.Combine(version, "hhs.dll"), Path.Combine(AppContext.BaseDirectory, "hhs.dll"));
        // Another process copies it. A file that this process writes can still be open in a forked child, and then cannot be run (ETXTBSY).
        using var copying = Process.Start("cp", [Path.Combine(AppContext.BaseDirectory, "hhs"), version]);
        copying.WaitForExit();
        return File.CreateSymbolicLink(Path.Combine(folder, "hhs"), Path.Combine(version, "hhs")).FullName;
    }

    private static async Task<string> DeviceOfAsync(RelayedTown town, InProcess.Ongoing sealer)
    {
        string device = JsonElement.Parse(await sealer.LineWithAsync("waiting")).GetProperty("device").GetString()!;
        await Eventually.Holds(async () => (await town.RunAsync("show", "town")).Contains("Always-on sealer", StringComparison.Ordinal), "it has a name");
        return device;
    }

    private static bool Run(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        process.StandardError.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0;
    }

    private static void Mock(DataFolder folder, string program, string script)
    {
        string file = folder.Write(program, $"#!/bin/sh\n{script}\n");
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }
}
