using System.Numerics;
using System.Runtime.CompilerServices;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Node;

#pragma warning disable CS1591   // These overloads lack a CancellationToken. They keep programs working that were compiled before the token was added.

public sealed partial class CapabilitiesHandle
{
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> AddIdentityAsync(PublicKey key) => AddIdentityAsync(key, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> DeleteCapabilityAsync(string name) => DeleteCapabilityAsync(name, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> GrantAsync(KeyId to, string capability) => GrantAsync(to, capability, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> RevokeAsync(KeyId from, string capability) => RevokeAsync(from, capability, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<bool> HasAsync(KeyId who, string capability) => HasAsync(who, capability, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<CapabilityContents> ContentsAsync() => ContentsAsync(CancellationToken.None);
}

public sealed partial class CounterHandle
{
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> IncrementAsync(long amount = 1) => IncrementAsync(amount, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<BigInteger> ValueAsync(Position? at = null) => ValueAsync(at, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyDictionary<string, BigInteger>> TotalsAsync(Position? at = null) => TotalsAsync(at, CancellationToken.None);
}

public sealed partial class GrowSetHandle
{
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<bool> ContainsAsync(Literal element, Position? at = null) => ContainsAsync(element, at, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<Literal>> ElementsAsync(Position? at = null) => ElementsAsync(at, CancellationToken.None);
}

public sealed partial class LogHandle
{
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> AppendAsync(Literal value) => AppendAsync(value, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<int> CountAsync(Position? at = null) => CountAsync(at, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<LogRecord>> RecordsAsync(int skip = 0, int take = int.MaxValue, Position? at = null) =>
        RecordsAsync(skip, take, at, CancellationToken.None);
}

public sealed partial class ObjectHandle
{
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ObjectHandle> NestedAsync(ContentHash child) => NestedAsync(child, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<Conflict>> ConflictsAsync(Position? at = null) => ConflictsAsync(at, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> ResolveAsync(Conflict conflict, int choice) => ResolveAsync(conflict, choice, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> AdvanceReferenceAsync() => AdvanceReferenceAsync(CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<bool>> CountingAsync(IReadOnlyList<ContentHash> entries) => CountingAsync(entries, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ObjectProtocol.Status> StatusAsync() => StatusAsync(CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SyncProgress> ProgressAsync() => ProgressAsync(CancellationToken.None);
}

public sealed partial class RecordHandle
{
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> SetAsync(string field, Literal value) => SetAsync(field, value, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<Literal?> ValueAsync(string field, Position? at = null) => ValueAsync(field, at, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<RecordField>> FieldsAsync(Position? at = null) => FieldsAsync(at, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ObjectHandle> AddNestedAsync(string field, Literal.Map create) => AddNestedAsync(field, create, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ObjectHandle?> NestedAsync(string field) => NestedAsync(field, CancellationToken.None);
}

public sealed partial class RegisterHandle
{
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> SetAsync(Literal value) => SetAsync(value, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> ClearAsync() => ClearAsync(CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<Literal?> ValueAsync(Position? at = null) => ValueAsync(at, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<ConflictCandidate>> CandidatesAsync(Position? at = null) => CandidatesAsync(at, CancellationToken.None);
}

public sealed partial class SequenceHandle
{
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task DeleteAsync(int index, int count) => DeleteAsync(index, count, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> MoveAsync(int from, int before) => MoveAsync(from, before, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<Literal>> ItemsAsync(Position? at = null) => ItemsAsync(at, CancellationToken.None);
}

public sealed partial class SetHandle
{
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> AddAsync(Literal element, bool barrier = false) => AddAsync(element, barrier, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> RemoveAsync(Literal element, bool barrier = false) => RemoveAsync(element, barrier, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> RemoveByHashAsync(ContentHash element, bool barrier = false) =>
        RemoveByHashAsync(element, barrier, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<bool> ContainsAsync(Literal element) => ContainsAsync(element, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SetContents> ContentsAsync() => ContentsAsync(CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> AddNestedSetAsync(SetOptions options) => AddNestedSetAsync(options, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> AddToNestedAsync(ContentHash child, Literal element) => AddToNestedAsync(child, element, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> RemoveFromNestedAsync(ContentHash child, Literal element) =>
        RemoveFromNestedAsync(child, element, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SetContents> NestedContentsAsync(ContentHash child) => NestedContentsAsync(child, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> AdvanceReferenceAsync() => AdvanceReferenceAsync(CancellationToken.None);
}

public sealed partial class TextHandle
{
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> InsertAsync(int index, string text) => InsertAsync(index, text, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task DeleteAsync(int index, int count) => DeleteAsync(index, count, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<string> TextAsync(Position? at = null) => TextAsync(at, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SequenceCursor> CursorAsync(int index, bool stickToNext = false) => CursorAsync(index, stickToNext, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<int> IndexOfAsync(SequenceCursor cursor) => IndexOfAsync(cursor, CancellationToken.None);
}
