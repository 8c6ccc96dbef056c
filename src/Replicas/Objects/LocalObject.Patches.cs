using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

// Undo, revert and restore. They are planned and written in one turn, so nothing that came meanwhile is overridden.
internal sealed partial class LocalObject
{
    // Puts the operations of a patch in its place; other commands stay as they are.
    private Reject? WhyNotPlanned(ref IReadOnlyList<IObjectCommand> commands, SecretKey author)
    {
        if (commands is not [var whole] || PatchIn(whole) is not { } asked) return null;
        if (replica.Object!.Scope.Held is not null) return OnlyAPart;
        var on = replica.Log.FrontierVersion;
        if (whole is ObjectMessages.At(var seen, _) && WhyNotOn(seen, default, out on) is { } unknown) return unknown;
        if (ShownAt(on) is not var (root, now)) return NotForUs;
        try
        {
            var patch = PatchOf(asked, root.Scope.Log, on, now);
            PatchMessages.Planned[] planned = [.. patch.For(TargetOf(whole, root)).Select(payload => new PatchMessages.Planned(payload))];
            commands = [.. planned.Select(operation => InPlaceOfPatch(whole, operation))];
            // An author who may insert and may not delete would leave half of it.
            var kinds = planned.DistinctBy(operation => operation.Kind, StringComparer.Ordinal).Skip(1);
            return kinds.Select(operation => WhyRefused(InPlaceOfPatch(whole, operation), root, now, author)).FirstOrDefault(why => why is not null);
        }
        catch (Exception mistake) when (mistake is ArgumentException or MissingDependencyException)
        {
            return Reject.Of(mistake);
        }
    }

    // A private object's contents have a log of their own, without the entries about members and keys.
    private Patch PatchOf(PatchMessages.Patching asked, DagLog contents, DagVersion on, DagVersion now)
    {
        switch (asked)
        {
            case PatchMessages.Restore(var version): return Patch.Restore(contents, Shown(version), now);
            case PatchMessages.Revert(var version, var before): return Patch.Revert(contents, Shown(version), Shown(before), now);
        }
        var undone = new List<int>();
        foreach (var hash in ((PatchMessages.Undo)asked).Entries)
        {
            Require(hash);
            if (contents.TryIndex(hash, out int entry) && contents.Includes(now, entry)) undone.Add(entry);
        }
        return Patch.Undo(contents, undone, now);

        DagVersion Shown(Position version) => ShownAt(replica.Log.VersionOf([.. version.Select(Require)]))!.Value.At;

        int Require(ContentHash hash) => replica.Log.TryIndex(hash, out int entry) && replica.Log.Includes(on, entry)
            ? entry : throw new ArgumentException($"object {replica.Id} has no such version here: it lacks entry {hash}");
    }

    private static Reject? WhyRefused(IObjectCommand command, ReplicatedObject root, DagVersion now, SecretKey author)
    {
        if (Build(command is ObjectMessages.At at ? at.Command : command, root, now, author, out var why) is not { } payload) return why;
        return root.Check(payload, now) is Verdict.Refused(var refusal) ? refusal : null;
    }

    private static PatchMessages.Patching? PatchIn(IObjectCommand command) => command switch
    {
        ObjectMessages.At(_, var inner) => PatchIn(inner),
        ObjectMessages.Update(_, var inner) => PatchIn(inner),
        _ => command as PatchMessages.Patching,
    };

    private static ReplicatedObject TargetOf(IObjectCommand command, ReplicatedObject outer) => command switch
    {
        ObjectMessages.At(_, var inner) => TargetOf(inner, outer),
        ObjectMessages.Update(var id, var inner) =>
            TargetOf(inner, outer.Nested(id) ?? throw new ArgumentException($"object {outer.Id} has no nested object {id}")),
        _ => outer,
    };

    private static IObjectCommand InPlaceOfPatch(IObjectCommand command, PatchMessages.Planned operation) => command switch
    {
        ObjectMessages.At at => at with { Command = InPlaceOfPatch(at.Command, operation) },
        ObjectMessages.Update update => update with { Command = InPlaceOfPatch(update.Command, operation) },
        _ => operation,
    };

    private static readonly Reject OnlyAPart = new(RejectCode.Declined, "only a part of the object is here, which has no history: an undo needs all of it");
}
