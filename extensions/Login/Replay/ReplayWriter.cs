using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Writes replayed changes into an object in memory, and collects the changes that are rejected.</summary>
/// <remarks>It uses no clock and no randomness. So two copies of one store write the same entries, and the server counts them once.</remarks>
/// <param name="local">The object to write to. It must read its unstored entries.</param>
/// <param name="author">The key that signs the new entries.</param>
internal sealed class ReplayWriter(LocalObject local, SecretKey author)
{
    private readonly Dictionary<ContentHash, IReadOnlyList<ContentHash>> _replayed = [];
    private readonly List<RejectedWrite> _rejected = [];
    private readonly HashSet<string> _rejectedKeys = new(StringComparer.Ordinal);   // Those of the current original.
    private readonly HashSet<ContentHash> _withdrawals = [];
    private List<ContentHash> _written = [];
    private string _nonce = "";
    private RefusalDetail? _transactionDetail;

    /// <summary>The object that receives the writes.</summary>
    public ReplicatedObject Target => local.Replica.Object!;

    /// <summary>The version that the next write is based on.</summary>
    public DagVersion At { get; private set; } = DagVersion.Empty;

    /// <summary>The latest version of <see cref="Target"/>. Set it if that object has branches that the writes must not follow.</summary>
    public DagVersion Heads
    {
        get => local.AssumedLatest ?? Log.FrontierVersion;
        set => local.AssumedLatest = value;
    }

    /// <summary>For each original entry so far, the entries that were written for it.</summary>
    public IReadOnlyDictionary<ContentHash, IReadOnlyList<ContentHash>> Replayed => _replayed;

    public IReadOnlyList<RejectedWrite> Rejected => _rejected;

    /// <summary>Whether the current original is an undo, revert or restore, whose values come from the history.</summary>
    public bool IsUndo { get; private set; }

    /// <summary>If the current original is a transaction, the steps for its replay.</summary>
    public IReadOnlyList<ItemStep> Steps { get; set; } = [];

    /// <summary>If the current original is a transaction, the reason for which its first intent was rejected. Otherwise null.</summary>
    public string? TransactionRejection { get; private set; }

    /// <summary>Returns <see cref="Replayed"/> without the <see cref="Withdrawals"/>, which a user can neither see nor undo.</summary>
    public Dictionary<ContentHash, IReadOnlyList<ContentHash>> VisibleReplays() =>
        _replayed.ToDictionary(each => each.Key, IReadOnlyList<ContentHash> (each) => [.. each.Value.Where(entry => !_withdrawals.Contains(entry))]);

    /// <summary>Starts the replay of one original entry.</summary>
    /// <param name="original">The entry's hash.</param>
    /// <param name="nonce">The nonce of the new entries, which carries the original's time and author name.</param>
    /// <param name="at">The version of <see cref="Target"/> to write at.</param>
    /// <param name="isUndo">The value of <see cref="IsUndo"/>.</param>
    public void Begin(ContentHash original, string nonce, DagVersion at, bool isUndo)
    {
        (_nonce, At, IsUndo, TransactionRejection, Steps) = (nonce, at, isUndo, null, []);
        _replayed[original] = _written = [];
        _rejectedKeys.Clear();
    }

    /// <summary>Records a later part of a transaction. It counts as replayed if the first part was, which stands for all new entries.</summary>
    public void Continue(ContentHash original, ContentHash previous) => _replayed[original] = [.. _replayed[previous].TakeLast(1)];

    /// <summary>Gives the new entries of the current original the next revision of its id, so that the server judges them anew.</summary>
    public void ReviseWriteId() => _nonce = WriteIds.WithNextRevision(_nonce);

    /// <summary>Bases the next write on the <see cref="Heads"/>.</summary>
    public void MoveToHeads() => At = Heads;

    /// <summary>Writes an operation with the original's time and author name. If the object refuses it, the intents that it stands for are rejected.</summary>
    public void Write(Literal.Map operation, IEnumerable<WriteIntent> intents, bool replacesUnseen = false)
    {
        string nonce = replacesUnseen ? WriteIds.WithUnseenMark(_nonce) : _nonce;
        if (TryWrite(new ObjectMessages.Operation(operation.With(GuardedObject.Nonce, nonce))) is not { } refused) return;
        foreach (var intent in intents) Reject(intent, refused.Why.Detail);
    }

    /// <summary>Writes a command that brings its own nonce. Returns the refusal, or null on success.</summary>
    public ObjectProtocol.Refused? TryWrite(IObjectCommand command)
    {
        var result = local.Write([IsAtHeads ? command : new ObjectMessages.At(Log.PositionOf(At), command)], author);
        if (result.Refused is null) Adopt(result.Last);
        return result.Refused;
    }

    /// <summary>Records an entry of <see cref="Target"/> as a replay of the current original.</summary>
    public void Adopt(ContentHash entry)
    {
        _written.Add(entry);
        Log.TryIndex(entry, out int index);
        if (Withdrawals.IsWithdrawal(Target.Scope.PayloadOf(index))) _withdrawals.Add(entry);
        At = Log.MinimalVersionOf([.. At.Tips, index]);
        // Queries are faster on the log's own instance of the latest version.
        if (IsAtHeads) At = Log.FrontierVersion;
    }

    /// <summary>Adds a change to the rejected writes.</summary>
    public void Reject(WriteIntent intent, string reason, RefusalDetail? detail = null)
    {
        _rejectedKeys.Add(intent.Key);
        if (intent.IsInTransaction) (reason, detail) = RejectTransaction(reason, detail ?? DeviceRejections.DetailOf(intent.Key, reason));
        if (intent.ToRejected(reason)?.With(detail) is { } write) Report(IsUndo ? write.WithoutOwnValues() : write);
    }

    /// <summary>Adds a write to the rejected writes, although a part of it may be written.</summary>
    public void Report(RejectedWrite write) => _rejected.Add(write);

    /// <summary>Returns whether the current original's change of an item was rejected.</summary>
    public bool HasRejected(string key) => _rejectedKeys.Contains(key);

    // The later intents get the reason, code and table of the first, but not its column.
    private (string Reason, RefusalDetail? Detail) RejectTransaction(string reason, RefusalDetail? detail)
    {
        if (TransactionRejection is { } first) return (first, _transactionDetail?.WithoutColumn());
        return (TransactionRejection = reason, _transactionDetail = detail);
    }

    private DagLog Log => local.Replica.Log;

    private bool IsAtHeads => At.Tips.SequenceEqual(Log.FrontierVersion.Tips);
}
