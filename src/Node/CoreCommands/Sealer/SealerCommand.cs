using System.Text.Json.Nodes;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Node.Control;

namespace Hhs.Node.Commands.Nodes;

/// <summary><c>hhs sealer</c>: runs an always-on device for one space with rules.</summary>
/// <remarks>
/// The device joins as an ordinary writer, with an identity of its own. An owner appoints it from her own device, so her phrase never comes here.
/// The node then seals by itself, as any appointed device does.
/// </remarks>
internal static class SealerCommand
{
    private static readonly Option<bool> Status = new("--status") { Description = "Print the sealer's state, and fail if its work does not get done" };

    public static bool AsksForStatus(ParseResult parsed) => parsed.GetValue(Status);

    public static Command Make(StoreCommands commands)
    {
        var link = new Argument<string?>("LINK")
        {
            Description = "Your app's invitation link, or an invitation to write. Only the first start needs it",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var install = new Option<bool>("--install") { Description = "Run it as a systemd service of this user, now and after each reboot" };
        var timeout = Options.Number("--timeout", "S",
            "Seconds that joining may take without progress. Default: hhs.objects.fetch-timeout", "30", 1, JoinCommand.TimeoutSecondsMax);
        var command = new Command("sealer", "Run an always-on sealer for a space with rules. It can read the whole space. Its data is in ~/.hhs-sealer")
        {
            link, install, Status, timeout,
        };
        var tls = new TlsOptions(command, listens: false);
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            var invitation = parsed.GetValue(link) is { } text ? SealerNode.ParseLink(text) : null;
            if (AsksForStatus(parsed) && (invitation is not null || parsed.GetValue(install)))
                throw CommandException.BadInput("--status takes neither a link nor --install");

            var settings = tls.ApplyTo(context.Settings, parsed);
            if (parsed.GetValue(timeout) is { } seconds)
                settings = settings with { Objects = settings.Objects with { FetchTimeout = TimeSpan.FromSeconds(seconds) } };
            var sealer = new SealerNode(context, settings, commands, invitation);
            if (AsksForStatus(parsed)) await ShowStatusAsync(context, sealer, cancel);
            else if (parsed.GetValue(install)) await InstallAsync(context, sealer, new(settings, parsed.GetValue(GlobalOptions.Config)), cancel);
            else await sealer.RunAsync((node, space) => WatchAsync(context, node, space, cancel), cancel);
            return ExitCode.Ok;
        });
        return command;
    }

    private static async Task ShowStatusAsync(CommandContext context, SealerNode sealer, CancellationToken cancel)
    {
        var id = sealer.FindSpace();
        await using var node = await context.OpenOfflineAsync();
        bool isRunning = CommandIo.Current is not null;
        SealerState state;
        try
        {
            var space = await node.OpenAsync(id, cancel);
            SealerNode.RequireJoined(await space.StatusAsync(cancel));
            var monitor = new SealerMonitor(node, space);
            state = isRunning ? await monitor.ReadSettledAsync(cancel) : await monitor.ReadAsync(cancel);
        }
        catch (HhsException)
        {
            // A failed write unloads the space, and so can fail a query.
            if (await SealerMonitor.FindStoreTroubleAsync(node, cancel) is { } cause) throw cause.ToError();
            throw;
        }
        state.Write(context);
        if (!isRunning) throw CommandException.NotFound("the sealer is not running, so that was its last state: run 'hhs sealer --install'");
        if (state.Trouble is { } trouble) throw trouble.ToError();
    }

    // The join happens in this process, so that its errors reach the terminal, and the service never needs the link.
    private static async Task InstallAsync(CommandContext context, SealerNode sealer, SealerService service, CancellationToken cancel)
    {
        await service.WhileStoppedAsync(() => sealer.RunAsync(ShowStateAsync, cancel));
        await service.InstallAsync();
        context.Report.Write(
            () => new JsonObject { ["event"] = "installed", ["unit"] = service.UnitFile },
            () => $"""
                installed  {service.UnitFile}, which also starts after a reboot
                           its state: hhs sealer --status --data "{context.DataDirectory}"
                           after an update of hhs: systemctl --user restart {service.Name}
                           to end it: systemctl --user disable --now {service.Name}
                """);

        async Task ShowStateAsync(HhsNode node, ObjectHandle space)
        {
            // A device that has joined earlier may not have heard of its appointment or removal.
            await new SyncWait(SyncGoal.Both) { Timeout = CatchUpTimeout }.WaitAsync(space, cancel);
            var state = await new SealerMonitor(node, space).ReadAsync(cancel);
            state.Write(context);
            if (state.Phase == SealerPhase.Removed) throw new CommandException(ExitCode.Refused, "this device cannot seal, so nothing was installed");
        }
    }

    // A replaced or removed sealer keeps running, because the group can appoint or add it again.
    private static async Task WatchAsync(CommandContext context, HhsNode node, ObjectHandle space, CancellationToken cancel)
    {
        var monitor = new SealerMonitor(node, space);
        SealerState? shown = null;
        while (!cancel.IsCancellationRequested)
        {
            try
            {
                var state = await monitor.ReadAsync(cancel);
                var lasting = state with { Unsealed = 0 };   // The backlog changes with every write, and would fill the log.
                if (lasting != shown) state.Write(context);
                shown = lasting;
            }
            catch (Exception error) when (error is JournalException { IsTransient: true } or HhsException or OperationCanceledException)
            {
                // The node logs an outage of its store, and loads the space again afterwards.
            }
            if (node.System.WhenTerminated.IsCompleted) throw new CommandException(ExitCode.Failed, "the node has stopped: start the sealer again");
            await Task.Delay(PollInterval, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(10);
}
