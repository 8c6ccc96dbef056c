using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Node;

/// <c>hhs playground</c>: serves a demo page with several peers until Ctrl-C, and runs an in-memory node through which other peers can join.
internal static class PlaygroundCommand
{
    public static Command Make()
    {
        var port = Options.Number("--port", "PORT", "Port on 127.0.0.1 for the page. Default: a free one", "8080", 0, 65_535);
        var open = new Option<bool>("--open") { Description = "Open it in the browser" };
        var command = new Command("playground", "Try it in a web page, with peers side by side, until Ctrl-C") { port, open };
        command.SetAction((parsed, cancel) => RunAsync(new(parsed), parsed.GetValue(port) ?? 0, parsed.GetValue(open), cancel));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, int port, bool open, CancellationToken cancel)
    {
        string folder = PlaygroundFiles.Find(AppContext.BaseDirectory)
            ?? throw CommandException.NotFound($"the files of the page are not here. In a checkout this builds them, in a minute: {PlaygroundFiles.Build}");
        await using var site = await PlaygroundSite.StartAsync(new(folder), port);
        await using var node = await HhsNode.StartAsync(SettingsFor(site), context.SystemConfig);
        site.Peer = node.Address().ToString();
        context.Report.Write(
            () => new JsonObject { ["event"] = "listening", ["page"] = site.Address, ["peer"] = site.Peer },
            () => $"playground  {site.Address}\nCtrl-C ends it.");
        if (open) Open(site.Address, context.Report.Json);
        await Task.WhenAny(Task.Delay(Timeout.Infinite, cancel), node.System.WhenTerminated);
        return ExitCode.Ok;
    }

    // Returns the settings of the playground's node.
    // It is an in-memory relay: it accepts any object from the playground's web pages, and loses all data when it stops.
    private static HhsSettings SettingsFor(PlaygroundSite site) => new()
    {
        Listen = [new("ws://127.0.0.1:0")], Transport = new() { Origins = [.. site.Origins] }, Relay = new() { Enabled = true },
    };

    private static void Open(string address, bool json)
    {
        try
        {
            using var browser = Process.Start(new ProcessStartInfo(address) { UseShellExecute = true });
        }
        catch (Exception failure) when (failure is Win32Exception or PlatformNotSupportedException)
        {
            Failure.Warn(Console.Error, json, $"no browser could be opened: open {address} yourself");
        }
    }
}
