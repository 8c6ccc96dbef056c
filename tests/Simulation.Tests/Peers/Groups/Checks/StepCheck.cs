using Hhs.Groups;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Checks one peer after each of its steps, and traces its progress.</summary>
internal sealed class StepCheck(Club club, ClubPeer peer)
{
    private readonly ChangesCheck? _changes = peer.HasSubscriber ? new(club, peer) : null;
    private (GroupContext? Group, long Changes, ContentHash Head, ChapterPlace? Place, bool IsApart) _seen;
    private (GroupParts? Parts, ContentHash? File, int Drops) _origin;
    private (GroupState State, ChapterPlace Place)? _final;

    public FinalCheck Final { get; } = new(club, peer);

    public Violation? Look()
    {
        if (peer.Group is { } loaded) WatchOrigin(loaded.Replica.Parts);
        if (peer is not { IsDurable: true, Group: { Replica: var replica } group }) return null;
        if (replica.Sync.Peers.FirstOrDefault(other => other.IsIgnored) is { } ignored)
            return new("honest", $"{peer.Name} ignores {club.Peers.First(other => other.Key == ignored.Node).Name}");
        var (head, isApart) = (replica.Roster.Head, replica.Condition.IsApart);
        var now = (Group: group, Changes: group.View.ChangeCount, Head: head.Id, Place: replica.Parts.Reader.Final?.Place, IsApart: isApart);
        if (now == _seen) return null;
        if ((now.Head, isApart) != (_seen.Head, _seen.IsApart)) club.Trace($"{peer.Name} is {(isApart ? "apart " : "")}at {head.Number} {head.Kind} {head.Id.Short}");
        _seen = now;
        new ErasureCheck(club).NoteTransactions(replica);
        if (isApart && !club.WasSealerRestored) return new("fork", $"{peer.Name} is apart, but the sealer was never restored");
        return Final.Look(group) ?? _changes?.Look(group);
    }

    // Loading a base replaces the origin and the state, and dropping only the origin.
    private void WatchOrigin(GroupParts parts)
    {
        if (_origin.Parts != parts) parts.Reader.Replaced += (_, _) => OnReplaced(parts);
        else if (parts.Dropper.Count > _origin.Drops) club.Counters.Add(parts.Dropper.ForgottenAt is null ? "drops without a call" : "drops after a call");
        if (parts.Reader.Final is { } final) _final = (final.State, final.Place);
        _origin = (parts, parts.Loader.Origin?.File, parts.Dropper.Count);
    }

    private void OnReplaced(GroupParts parts)
    {
        if (_origin.File is null || _origin.File == parts.Loader.Origin!.File) return;
        peer.HasSkipped = true;
        if (_final is var (state, place) && parts.Logs.Roster.FindChapter(place.ChapterId) is { Last: { } last } && place.Count < last.Count)
            peer.HasSkippedBlindly |= state.Numbers.All(device => device.Value <= parts.Reader.Final!.NumberOf(device.Key));
        club.Counters.Add("states given up for a base");
    }
}
