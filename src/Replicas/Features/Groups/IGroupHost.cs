using Hhs.Actors.Journal;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>The services that an <see cref="IGroupMachine"/> gets from its object. Call them only on the object's thread.</summary>
/// <remarks>Messages, effects and commits are carried out in order after the machine's current call has returned. So no call interrupts another.</remarks>
internal interface IGroupHost
{
    /// <summary>The only entry of the group's object. It is durable, and its hash is the group's id.</summary>
    Entry Create { get; }

    /// <summary>The driver's settings, with the node's key.</summary>
    ObjectMachineSetup Setup { get; }

    /// <summary>The journal, for member keys, settings and snapshots.</summary>
    IJournal Journal { get; }

    IGroupStore Store { get; }

    /// <summary>The wall clock.</summary>
    DateTimeOffset UtcNow { get; }

    /// <summary>True if a relay's quota or a node's disk has no room for further transactions.</summary>
    bool IsFull { get; }

    /// <summary>The refusal for a write if the store takes none, and otherwise null.</summary>
    Reject? WhyReadOnly { get; }

    /// <summary>Stores all changes of <see cref="Store"/> atomically, and then calls <paramref name="done"/> on the object's thread.</summary>
    /// <remarks>Only one commit may run at a time. If it fails, the machine is ended, and the object is loaded from the store again.</remarks>
    void Commit(Action done);

    /// <summary>Removes the bytes of all logs whose drop is committed from the store's files.</summary>
    /// <inheritdoc cref="StoreScrubber.ScrubAsync"/>
    Task<string?> ScrubAsync();

    /// <summary>Sends at most <see cref="MessageBytesMax"/> bytes. Messages arrive in order, or the peer is reported as left or as joined again.</summary>
    void Send(PeerId peer, ReadOnlyMemory<byte> message);

    /// <summary>Has <see cref="IGroupMachine.TimerFired"/> called after a delay. This replaces a running timer.</summary>
    void ArmTimer(TimeSpan after);

    /// <summary>Carries out an answer, a notification, a warning, or the wait for a task.</summary>
    void Do(ObjectEffect effect);

    const int MessageBytesMax = 800_000;
}
