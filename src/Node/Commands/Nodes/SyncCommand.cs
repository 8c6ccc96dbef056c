using System.Collections.Concurrent;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Node.Control;

namespace Hhs.Node.Commands.Nodes;

/// <c>hhs sync</c>: does the same as <c>hhs join --until-synced</c> for the stored objects. If one object fails, the others are still synced.
internal static class SyncCommand
{
    public static Command Make(StoreCommands commands)
    {
        var named = new Argument<string[]>("OBJECT") { Description = "Name or id. Default: all your objects", Arity = ArgumentArity.ZeroOrMore };
        var command = new Command("sync", "Send and get the changes and attachments of your objects, then exit") { named };
        var options = new PeerOptions(command);
        command.SetAction(async (parsed, cancel) =>
        {
            var (context, asked) = (new CommandContext(parsed), parsed.GetValue(named)!);
            var all = context.Read<List<Target>>(journal => [..
                from one in ObjectsIn(journal, asked)
                let peers = options.Read(parsed, context.Settings, null, () => new Inviters(journal).Of(one.Id))
                select new Target(one.Id, one.Name, peers.Settings, peers.Inviters)]);
            if (all.Count == 0) throw CommandException.NotFound("there is nothing to sync: make an object with 'hhs create', or get one with 'hhs join'");
            var byPeers = all.ToLookup(one => string.Join(' ', one.Settings.Peers.Concat<object>(one.Settings.Trackers).Concat(one.Inviters.Cast<object>())));
            if (byPeers.Contains(""))
            {
                string alone = $"no peer is known for {NamesOf(byPeers[""])}: give a --peer KEYID@ws://HOST:PORT, or let others sync with your 'hhs serve'";
                if (asked.Length > 0 || byPeers.Count == 1) throw CommandException.BadInput(alone);
                context.Report.Warn(alone);
            }
            var failed = new ConcurrentQueue<(Target Target, (int Code, string Message) Why)>();
            var together = new ParallelOptions { MaxDegreeOfParallelism = TogetherMax, CancellationToken = cancel };
            foreach (var group in byPeers.Where(group => group.Key.Length > 0))
            {
                var (id, _, settings, inviters) = group.First();
                await SyncNode.RunAsync(context, settings, commands, id, inviters,
                    run => Parallel.ForEachAsync(group, together, (one, _) => SyncAsync(run, one)));
            }
            foreach (var same in failed.GroupBy(one => one.Why.Message, one => one.Target))
                context.Report.Warn($"{NamesOf(same)}: {same.Key}");
            if (failed.IsEmpty) return ExitCode.Ok;
            throw new CommandException(failed.Max(one => one.Why.Code), $"not synced: {NamesOf(failed.Select(one => one.Target))}");

            async ValueTask SyncAsync(SyncNode run, Target one)
            {
                try
                {
                    var handle = await run.Node.OpenAsync(one.Id, cancel);
                    await run.UntilSyncedAsync(handle, run.NewTime(), link: null, isNew: false, one.Name, cancel);
                    // Remember the peers only after a success, because a peer that lacks the object would make every later sync fail.
                    JoinCommand.KeepInviters(run.Node, handle, one.Settings, one.Inviters.Length > 0 ? one.Inviters[0] : null);
                }
                catch (Exception failure) when (failure is CommandException or HhsException)
                {
                    failed.Enqueue((one, Failure.Of(failure)));
                }
            }
        });
        return command;
    }

    private sealed record Target(ContentHash Id, string Name, HhsSettings Settings, KeyId[] Inviters);

    private static IEnumerable<(ContentHash Id, string Name)> ObjectsIn(IJournal journal, string[] asked)
    {
        var names = new ObjectNames(journal);
        var shown = names.All.ToLookup(one => one.Id, one => one.Name);
        var here = journal.Objects.Select(one => one.ObjectId).Concat(StoredPart.All(journal).Where(id => new StoredPart(journal, id).Head is not null));
        var ids = asked.Length > 0 ? asked.Select(names.Resolve) : here.Except(UnlistedObjects.In(journal));
        return ids.Distinct().Select(id => (id, shown[id].FirstOrDefault() ?? $"{id}"));
    }

    private static string NamesOf(IEnumerable<Target> targets) => string.Join(", ", targets.Select(one => one.Name).Order(StringComparer.Ordinal));

    private const int TogetherMax = 64;   // Objects sync in parallel, because each of them may wait for the whole timeout.
}
