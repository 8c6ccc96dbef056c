using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

// Undo, revert and restore. They are planned and written in one turn, so nothing that came meanwhile is overridden.
internal sealed partial class LocalObject
{
    // Puts the operations of a patch in its place; other commands stay as they are.
    private Reject? WhyNotPlanned(ref IReadOnlyList<IObjectCommand> commands)
    {
        if (commands is not [var whole] || Innermost(whole) is not PatchMessages.Patching asked) return null;
        if (replica.Object!.Scope.Held is not null) return OnlyAPart;
        var on = replica.Log.FrontierVersion;
        if (whole is ObjectMessages.At(var seen, _) && WhyNotOn(seen, default, out on) is { } unknown) return unknown;
        if (ShownAt(on) is not var (root, now)) return NotForUs;
        try
        {
            var patch = PatchOf(asked, root.Scope.Log, on, now);
            commands = [.. patch.For(TargetOf(whole, root)).Select(payload => InPlaceOfPatch(whole, new(payload)))];
            return null;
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

    // An author who may insert and may not delete would leave half of a patch or an edit. The first operation is judged when it is written.
    private Reject? WhyNotAll(IReadOnlyList<IObjectCommand> commands, SecretKey author)
    {
        if (commands.Count < 2) return null;
        var others = commands.DistinctBy(KindOf, StringComparer.Ordinal).Skip(1).Where(command => KindOf(command) is not null);
        return others.Select(command => WhyRefused(command, author)).FirstOrDefault(why => why is not null);

        static string? KindOf(IObjectCommand command) => (Innermost(command) as PatchMessages.Planned)?.Kind;
    }

    private Reject? WhyRefused(IObjectCommand command, SecretKey author)
    {
        var on = replica.Log.FrontierVersion;
        if (command is ObjectMessages.At(var seen, _) && WhyNotOn(seen, default, out on) is { } unknown) return unknown;
        if (ShownAt(on) is not var (root, at)) return NotForUs;
        if (command is ObjectMessages.At(_, var inner)) command = inner;
        try
        {
            // As the write does it: in an open object the author must not have lost the right since.
            var payload = root == replica.Object ? TryBuild(command, on, author, out var why) : Build(command, root, at, author, out why);
            if (payload is null) return why;
            return root.Check(payload, at) is Verdict.Refused(var refusal) ? refusal : null;
        }
        catch (MissingDependencyException missing)
        {
            return Reject.Of(missing);
        }
    }

    private static IObjectCommand Innermost(IObjectCommand command) => command switch
    {
        ObjectMessages.At(_, var inner) => Innermost(inner),
        ObjectMessages.Update(_, var inner) => Innermost(inner),
        _ => command,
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
