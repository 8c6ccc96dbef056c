using Hhs.Loop;
using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>One question to a peer about its files, and the check that "at a peer", "synced" and "safe to drop" are not said too early.</summary>
/// <remarks>Files move while the peer asks around. So an answer is right if it was true since the question, or while a message was on its way.</remarks>
internal sealed class AnswerCheck(PeerWorld world, Team team, HonestPeer peer)
{
    private readonly Album _album = team.Album!;
    private readonly CopyCheck _copies = team.Copies!;
    private readonly LoopPeer _tab = peer.Tab;
    private readonly PeerWait _wait = new();
    private readonly TimeSpan _asked = world.World.Now;
    private readonly Dictionary<HonestPeer, SessionDriver?> _sessions = world.Honest.ToDictionary(other => other, other => SessionBetween(world, peer, other));

    /// <summary>Asks for the status of a file, as an app does.</summary>
    public void Status(Photo photo) => Ask(() => _tab.AttachmentReader.StatusAsync(photo.Reference, default), status =>
    {
        if (status.IsElsewhere) AtPeer(photo);
    });

    /// <summary>Asks for the list of files, as <c>hhs attachments</c> does.</summary>
    public void List() => Ask(() => _tab.Attachments.ListAsync(null), files =>
    {
        foreach (var photo in _album.Photos.Where(photo => files.Any(file => file.IsElsewhere && file.Attachment.Id == photo.Id))) AtPeer(photo);
    });

    /// <summary>Waits for the files of the open album, as <c>hhs join --until-synced</c> does.</summary>
    public void UntilSynced() => Ask(() => _tab.Attachments.PendingAsync(_album.Open, _wait), owed =>
    {
        if (owed.IsDone) Synced(owed);
        else if (world.World.Now - _asked < Patience) world.World.After(Often, UntilSynced);
    });

    /// <summary>Asks whether the open album may go, as <c>hhs drop --whole</c> does. The callback is left out if it may not.</summary>
    public void MayDrop(Action drop) => Ask(() => _tab.Attachments.LocalOnlyAsync(_album.Open), files =>
    {
        if (files.Count > 0) return;
        var only = _album.NamedAt(peer, _album.Open).Where(photo => photo.IsWholeAt(peer) && !_copies.IsKeptBeside(peer, _album.Open, photo)).ToList();
        if (only.Count == 0) drop();
        else if (only.Find(IsLostByDrop) is { } last) world.Found(new("drop", $"{peer.Name} may drop the album, and has the only copy of {last}"));
    });

    private bool IsLostByDrop(Photo photo) => WasNamed(photo) && !IsAtOthers(photo)
        && !_album.NamedAt(peer, [.. _album.KeptBy(peer).Except([_album.Open])]).Contains(photo);

    // A peer that cannot be asked now is believed: it has shown the file earlier. Others are not asked twice within a moment.
    private void AtPeer(Photo photo)
    {
        if (Neighbours.Any(other => _copies.HasHeld(other, photo, IsInReach(other) ? _asked - YesLasts : TimeSpan.Zero))) return;
        world.Found(new("at a peer", $"{peer.Name} says that a peer has {photo}, and none has"));
    }

    // The command warns of what is left. Without a warning, this peer has all small files, and another peer has each file that this one has.
    private void Synced(PendingAttachments owed)
    {
        world.World.Trace($"{peer.Name} is synced: {owed}");
        var named = _album.Photos.Where(WasNamed).ToList();
        if (owed.ToFetch == 0 && named.Find(photo => photo.Bytes.Length <= _album.FetchMax && !_copies.HasHeld(peer, photo, _asked)) is { } missing)
            world.Found(new("synced", $"{peer.Name} says \"synced\", and lacks {missing}"));
        if (owed.Declined + owed.LocalOnly == 0 && named.Find(photo => photo.IsWholeAt(peer) && !IsAtOthers(photo)) is { } unsent)
            world.Found(new("synced", $"{peer.Name} says \"synced\", and no peer has {unsent}"));
    }

    private bool WasNamed(Photo photo) => _copies.HasNamed(peer, _album.Open, photo, _asked);

    private IEnumerable<HonestPeer> Neighbours => world.Honest.Where(other => peer.Dials(other) || other.Dials(peer));

    private bool IsAtOthers(Photo photo) => Neighbours.Any(other => _copies.HasHeld(other, photo, _asked - CopyCheck.AnswerTakes));

    private bool IsInReach(HonestPeer other) => _sessions[other] is { } session && session == SessionBetween(world, peer, other);

    // Null if the first does not stay connected to the second, or their connection does not work.
    private static SessionDriver? SessionBetween(PeerWorld world, HonestPeer one, HonestPeer other)
    {
        string[] names = [one.Name, other.Name];
        var wires = world.Wires.Where(wire => names.Contains(wire.One.Owner) && names.Contains(wire.Other.Owner)).ToList();
        if (!one.Dials(other) || wires is not [{ One.IsSilent: false, Other.IsSilent: false }]) return null;
        return one.Tab.Sessions.FirstOrDefault(session => session.TakesVisits && session.Remote!.KeyId == other.Tab.Identity.KeyId);
    }

    private void Ask<T>(Func<Task<T>> question, Action<T> judge)
    {
        if (!IsAlive) return;
        _album.Call(peer, RejectCode.NotStored, async () =>
        {
            var answer = await question().ConfigureAwait(false);
            world.World.After(TimeSpan.Zero, () => { if (IsAlive) judge(answer); });
        });
    }

    private bool IsAlive => peer.IsUp && peer.Tab == _tab;

    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(200), Patience = TimeSpan.FromSeconds(15), YesLasts = TimeSpan.FromSeconds(1.6);
}
