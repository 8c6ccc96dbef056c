using System.Collections.Concurrent;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs sync</c>: does the same as <c>hhs join --until-synced</c> for the stored objects. If one object fails, the others are still synced.
internal static class SyncCommand
{
    public static Command Make(StoreCommands commands)
    {
        var named = new Argument<string[]>("OBJECT")
        {
            Description = "Name or id. Naming an unencrypted object shares it. Default: all but the unencrypted objects that you have never shared",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var command = new Command("sync", "Send and get the changes and attachments of your objects, then exit") { named };
        var options = new PeerOptions(command);
        command.SetAction(async (parsed, cancel) =>
        {
            var (context, requested) = (new CommandContext(parsed), parsed.GetValue(named)!);
            var all = context.Read<List<Target>>(journal => [..
                from one in ObjectsIn(journal, requested)
                let peers = options.Read(parsed, context.Settings, null, () => new StoredInviters(journal).Of(one.Id))
                select new Target(one.Id, one.Name, peers.Settings, peers.Inviters, requested.Length == 0 && UnsharedObjects.Contains(journal, one.Id))]);
            LeaveOutUnshared(all, context.Report);
            if (all.Count == 0) throw CommandException.NotFound("there is nothing to sync: make an object with 'hhs create', or get one with 'hhs join'");
            var byPeers = all.ToLookup(one => string.Join(' ', one.Settings.Peers.Concat<object>(one.Settings.Trackers).Concat(one.Inviters.Cast<object>())));
            var failed = new ConcurrentQueue<(Target Target, (int Code, string Message) Why)>();
            if (byPeers.Contains(""))
            {
                if (requested.Length > 0 || byPeers.Count == 1) throw CommandException.BadInput($"no peer is known for {NamesOf(byPeers[""])}: {NoPeerAdvice}");
                foreach (var one in byPeers[""]) failed.Enqueue((one, (ExitCode.BadInput, $"no peer is known: {NoPeerAdvice}")));
            }
            var parallel = new ParallelOptions { MaxDegreeOfParallelism = ParallelismMax, CancellationToken = cancel };
            List<int> codes = [ExitCode.Ok];
            foreach (var group in byPeers.Where(group => group.Key.Length > 0))
            {
                var (id, _, settings, inviters, _) = group.First();
                codes.Add(await SyncNode.RunAsync(context, settings, commands, id, inviters,
                    syncNode => Parallel.ForEachAsync(group, parallel, (one, _) => SyncAsync(syncNode, one))));
            }
            foreach (var same in failed.GroupBy(one => one.Why.Message, one => one.Target))
                context.Report.Warn($"{NamesOf(same)}: {same.Key}");
            if (failed.IsEmpty) return codes.Max();
            throw new CommandException(failed.Max(one => one.Why.Code), $"not synced: {NamesOf(failed.Select(one => one.Target))}");

            async ValueTask SyncAsync(SyncNode syncNode, Target one)
            {
                try
                {
                    var handle = await syncNode.Node.OpenAsync(one.Id, cancel);
                    await syncNode.UntilSyncedAsync(handle, syncNode.NewTimeout(), accessKey: null, isNew: false, one.Name, cancel);
                    // Save these peers as the object's defaults only after a successful sync.
                    // Saving a peer that lacks the object would make every later sync fail.
                    JoinCommand.SaveInviters(syncNode.Node, handle, one.Settings, one.Inviters.Length > 0 ? one.Inviters[0] : null);
                }
                catch (Exception failure) when (failure is CommandException or HhsException)
                {
                    failed.Enqueue((one, Failure.Of(failure)));
                }
            }
        });
        return command;
    }

    private sealed record Target(ContentHash Id, string Name, HhsSettings Settings, KeyId[] Inviters, bool IsUnshared);

    private static void LeaveOutUnshared(List<Target> all, Report report)
    {
        Target[] unshared = [.. all.Where(one => one.IsUnshared)];
        if (unshared.Length == 0) return;
        string message = $"not encrypted and never shared, so kept on this device: {NamesOf(unshared)}. "
            + "To let your peers and relays read an object, name it: 'hhs sync OBJECT'";
        if (unshared.Length == all.Count) throw CommandException.NotFound($"there is nothing to sync. These are {message}");
        all.RemoveAll(one => one.IsUnshared);
        report.Warn(message);
    }

    private static IEnumerable<(ContentHash Id, string Name)> ObjectsIn(IJournal journal, string[] requested)
    {
        var names = new ObjectNames(journal);
        var namesById = names.All.ToLookup(one => one.Id, one => one.Name);
        var stored = journal.ReplicatedObjects().Select(one => one.ObjectId)
            .Concat(StoredPart.All(journal).Where(id => new StoredPart(journal, id).Head is not null));
        var ids = requested.Length > 0 ? requested.Select(names.Resolve) : stored.Except(UnlistedObjects.In(journal));
        return ids.Distinct().Select(id => (id, namesById[id].FirstOrDefault() ?? $"{id}"));
    }

    private static string NamesOf(IEnumerable<Target> targets) => string.Join(", ", targets.Select(one => one.Name).Order(StringComparer.Ordinal));

    private const string NoPeerAdvice = "give a --peer KEYID@ws://HOST:PORT, or let others sync with your 'hhs serve'";
    private const int ParallelismMax = 64;   // Objects sync in parallel, so that their timeouts do not add up.
}
