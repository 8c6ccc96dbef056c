using Hhs.Actors.Attachments;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Protocols.Mux;
using Hhs.Protocols.Pool;
using Hhs.Protocols.Sync;

namespace Hhs.Peer;

/// <summary>Clock, randomness and bounds of a peer: the usual ones, or those of a simulation.</summary>
/// <param name="Time">Its clock and timers.</param>
/// <param name="Random">Its randomness.</param>
/// <param name="IsStepped">Whether somebody calls <see cref="EventLoop.Step"/>, on one thread, instead of the loop running by itself.</param>
internal sealed record PeerEnvironment(TimeProvider Time, IRandomSource Random, bool IsStepped = false)
{
    /// <summary>Bounds and paces of sync.</summary>
    public SyncSettings Sync { get; init; } = SyncSettings.Default;

    /// <summary>Bounds and paces of dialling; by default those of a node.</summary>
    public DialSettings Dialling { get; init; } = new MeshSettings().Dialling;

    /// <summary>Whether no other peer will ever come, so that nothing is made ready for them.</summary>
    public bool IsAlone { get; init; }

    /// <summary>Whether whoever posts a piece of work to the event loop does it, too. That starts no thread, and takes a commit for each write.</summary>
    public bool IsSerial { get; init; }

    /// <summary>Pause on its clock before a caller is answered, in a simulation on one thread. Null: the thread pool answers.</summary>
    public TimeSpan? AnswerAfter { get; init; }

    /// <summary>Who signs what is written; null for a key that the journal keeps.</summary>
    public SecretKey? Identity { get; init; }

    /// <summary>Name and times of what is written, unless a call brings its own.</summary>
    public StampSettings Stamps { get; init; } = StampSettings.Default;

    /// <summary>Rules for fetching and deleting attachments.</summary>
    public AttachmentSettings Attachments { get; init; } = new();

    /// <summary>How long the reader of an attachment waits for the next piece.</summary>
    public TimeSpan PieceWithin { get; init; } = TimeSpan.FromSeconds(30);

    /// <inheritdoc cref="KeeperSetup.FreeBytes"/>
    public Func<long?> FreeBytes { get; init; } = () => null;

    /// <summary>Rank of its copies of attachments. A simulated hub has that of a node that listens.</summary>
    public CopyRank Rank { get; init; }

    /// <inheritdoc cref="KeeperSetup.IsShared"/>
    public bool IsStoreShared { get; init; }

    /// <summary>For an app that rests while nothing happens; null where background work looks at intervals.</summary>
    public WakeUp? WakeUp { get; init; }

    /// <summary>The name in the <see cref="ObjectDisposedException"/> of calls after the end. With null, those calls are cancelled or declined.</summary>
    public string? DisposedName { get; init; }

    /// <summary>That of a page.</summary>
    public static readonly PeerEnvironment OfSystem = new(TimeProvider.System, SystemRandom.Instance) { Dialling = new MeshSettings().Dialling.ForPage() };
}
