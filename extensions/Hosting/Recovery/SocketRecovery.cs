using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Whether the device of one socket has newer data than the store, and which duties it still has because of that.</summary>
/// <remarks>A device with a lost mark has two duties, which end in either order: it returns its saved writes, and it compares its copies.</remarks>
internal enum SocketPhase
{
    /// <summary>The device has shown nothing that the store lacks. Each socket begins here.</summary>
    NotAhead,

    /// <summary>The device keeps its lost mark as a proof, until the store has the saved writes of all its copies.</summary>
    Returning,

    /// <summary>The device has both duties.</summary>
    ReturningAndComparing,

    /// <summary>The server asks for the lost writes of each copy that the device must give up.</summary>
    Comparing,

    /// <summary>Like <see cref="Comparing"/>, but only an earlier connection has shown the proof.</summary>
    ComparingAgain,

    /// <summary>The device has shown a proof, and has no duty. Its writes still count as returned.</summary>
    Ahead,
}

internal enum SocketEvent
{
    LostMark,
    LostReceipt,
    ComparisonBegun,
    Compared,
    Synced,
}

/// <summary>The state machine of one socket's <see cref="SocketPhase"/>. It also runs after the server's recovery has ended, for a late device.</summary>
/// <remarks>A comparison is stored, because the device can get a new mark, and then lose its connection. Source: docs/protocol/recovery.md.</remarks>
internal sealed class SocketRecovery(DeviceLink link, AddressCheck address, MarkIssuer marks)
{
    private Task? _judged;

    public SocketPhase Phase { get; private set; }

    /// <summary>Whether the device has shown a mark or a receipt that the store lacks, on this connection.</summary>
    public bool IsAhead => Phase is not (SocketPhase.NotAhead or SocketPhase.ComparingAgain);

    public bool IsReturning => Phase is SocketPhase.Returning or SocketPhase.ReturningAndComparing;

    public bool IsComparing => Phase is SocketPhase.ReturningAndComparing or SocketPhase.Comparing or SocketPhase.ComparingAgain;

    /// <summary>Completes when the device's address and mark are judged, or at once if it has shown neither a mark nor a digest.</summary>
    public Task Judged => _judged ?? Task.CompletedTask;

    private ILoginHost Host => link.Host;

    private string AheadKey => $"{ServerKeys.DeviceAhead}{link.Key}";

    /// <summary>Returns the next phase, or null if the event cannot happen: only one mark is judged, and only a duty that has begun can end.</summary>
    public static SocketPhase? Next(SocketPhase phase, SocketEvent happened) => (phase, happened) switch
    {
        (SocketPhase.NotAhead, SocketEvent.LostReceipt) => SocketPhase.Ahead,
        (SocketPhase.NotAhead, SocketEvent.ComparisonBegun) => SocketPhase.ComparingAgain,
        (SocketPhase.NotAhead or SocketPhase.Ahead, SocketEvent.LostMark) => SocketPhase.Returning,
        (SocketPhase.Returning, SocketEvent.ComparisonBegun) => SocketPhase.ReturningAndComparing,
        (SocketPhase.Returning, SocketEvent.Synced) => SocketPhase.Ahead,
        (SocketPhase.ReturningAndComparing, SocketEvent.Compared) => SocketPhase.Returning,
        (SocketPhase.ReturningAndComparing, SocketEvent.Synced) => SocketPhase.Comparing,
        (SocketPhase.Comparing, SocketEvent.Compared) => SocketPhase.Ahead,
        (SocketPhase.Comparing or SocketPhase.ComparingAgain, SocketEvent.LostMark) => SocketPhase.ReturningAndComparing,
        (SocketPhase.ComparingAgain, SocketEvent.LostReceipt) => SocketPhase.Comparing,
        (SocketPhase.ComparingAgain, SocketEvent.Compared) => SocketPhase.NotAhead,
        (SocketPhase.Ahead, SocketEvent.ComparisonBegun) => SocketPhase.Comparing,
        (_, SocketEvent.LostReceipt or SocketEvent.ComparisonBegun) => phase,
        _ => null,
    };

    public void Apply(SocketEvent happened)
    {
        link.Loop.AssertCurrent();
        var next = Next(Phase, happened);
        link.Loop.Assert(next is not null, $"{happened} cannot happen in the phase {Phase}");
        Phase = next!.Value;
    }

    /// <summary>Begins to judge the device's mark at once, because the queue of a revoked login never runs. Returns false for a further mark.</summary>
    /// <param name="shown">The mark, or null if the device has none.</param>
    public bool TryJudge(LoginMessage.StoreMark? shown)
    {
        if (_judged is not null) return false;
        _judged = link.Loop.RunAsync(async () =>
        {
            var mark = shown is null ? null : marks.Decrypt(shown);
            bool isAdmitted = await address.TryAdmitAsync(mark).On(link.Loop);
            if (isAdmitted && mark is not null && marks.Judge(mark)) Apply(SocketEvent.LostMark);
        });
        return true;
    }

    /// <summary>Waits until the device's mark is judged. A device that is ahead is told to keep its copies until they are compared.</summary>
    public async Task BeginComparisonAsync()
    {
        await Judged.On(link.Loop);
        if (IsAhead) new SettingsBuffer(Host.Journal).Put(AheadKey, "1"u8.ToArray());
        bool isDue = IsAhead || (Host.Recovery.Policy.MayHaveRecords && Host.Journal.TryGetSetting(AheadKey, out _));
        if (isDue) Apply(SocketEvent.ComparisonBegun);
        else if (IsComparing) Apply(SocketEvent.Compared);   // Another connection of the device has ended the comparison.
        if (isDue) await link.SendAsync(new LoginMessage.Restored()).On(link.Loop);
    }

    /// <summary>Notes that the device says that it has compared all its copies.</summary>
    public void OnCompared(LoginSession session)
    {
        if (!IsComparing) return;
        Apply(SocketEvent.Compared);
        session.Enqueue("", () => Host.Journal.PutSetting(AheadKey, null));
    }
}
