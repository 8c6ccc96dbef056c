using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Sealed;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>The relay, or a person's device. A cheating device syncs as any other does, but writes without the writer's checks.</summary>
/// <param name="town">The town.</param>
/// <param name="peer">The process and its disk.</param>
/// <param name="person">The key of the person's recovery phrase. The relay has none.</param>
/// <param name="cheats">Whether it runs a modified app.</param>
internal sealed class TownPeer(Town town, HonestPeer peer, MemberSecret? person, bool cheats)
{
    public HonestPeer Peer => peer;

    public string Name => peer.Name;

    public MemberSecret Person => person!;

    public bool Cheats => cheats;

    public bool IsHonestDevice => person is not null && !cheats;

    /// <summary>Whether an app watches the maps. On the other devices, the space may be unloaded.</summary>
    public bool HasSubscriber { get; init; }

    public MemberSecret Key => field ??= Household.KeysOf(peer)[0];

    public Card Card => field ??= Card.Create(Person, Key);

    /// <summary>The id of the invitation that the device has used last, or null.</summary>
    public string? Invitation { get; set; }

    /// <summary>The entries on its disk.</summary>
    public HashSet<ContentHash> Stored { get; set; } = [];

    /// <summary>The transactions, resolutions and amendments that it has written with the real app.</summary>
    public HashSet<ContentHash> Transactions { get; } = [];

    /// <summary>How often a backup has replaced its disk.</summary>
    public int Restores { get; set; }

    /// <summary>Loads the space, as a user who opens the app does. Null if the device is down, or lacks the space.</summary>
    public LocalObject? Open() => peer.IsUp && peer.Has(town.Id) ? peer.Tab.Replicas.GetOrOpen(town.Id).Local : null;

    /// <summary>The device's right, as far as it knows.</summary>
    public Right Right => Open()?.Replica is { Object: PrivateObject obj, Log.FrontierVersion: var at } ? obj.JudgeFrom(at).Of(Key.Id, at) : Right.None;

    /// <summary>Writes a command. The device may refuse it.</summary>
    public void Write(IObjectCommand command, Action<ContentHash>? written = null)
    {
        if (Open() is null) return;
        peer.Write(town.Id, command, entry =>
        {
            if (command is SpaceMessages.Write) Transactions.Add(entry);
            written?.Invoke(entry);
        });
    }

    public void Restart()
    {
        if (peer.IsUp) return;
        peer.Restart();
        peer.Follow(town.Id);
    }
}
