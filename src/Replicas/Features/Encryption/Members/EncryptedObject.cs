using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Encrypts the writes to a private object, and decrypts it for queries. <see cref="LocalObject"/> delegates to this class.</summary>
/// <remarks>
/// A private object has two logs. The outer log is stored and synced: it holds member changes, wrapped keys and ciphertext.
/// The inner log holds the plain operations, and a member builds it by decrypting the outer log.
/// The versions that callers pass always refer to the outer log.
/// </remarks>
/// <param name="local">The object, whose type must be <see cref="PrivateObject"/>.</param>
internal sealed class EncryptedObject(LocalObject local)
{
    /// <summary>This device's keys and decrypted contents. Null if the object is not private, or if no key for reading was given.</summary>
    public MemberView? Members =>
        local.DecryptionKey is { } reader ? field ??= new(Outer, new MemberKeys(local.Journal, reader)) { Snapshot = local.Snapshot } : null;

    /// <summary>True if the object is private and its log knows one of this device's keys, even if the device was removed later.</summary>
    public bool HasJoined
    {
        get
        {
            if (local.DecryptionKey is not { } own) return false;
            if (Outer.HasDevice(own.KeyId.ToString())) return true;
            return new MemberKeys(local.Journal, own).Ids.Any(key => Outer.HasDevice(key.ToString()));
        }
    }

    /// <summary>Returns the decrypted contents at a version of the encrypted log, or null if this device cannot decrypt them.</summary>
    /// <remarks>If this device was removed, any later version gives the last version in which the device was a member.</remarks>
    public (ReplicatedObject Object, DagVersion At)? ContentsAt(DagVersion version)
    {
        if (Members is not { } members) return null;
        if (CurrentAccess.Last is { } last && Log.Includes(version, last)) return members.At(last);
        return members.At(version);
    }

    /// <summary>
    /// Writes a command, together with any entries that distribute the encryption keys that it needs. Returns the reason for a refusal, or null on success.
    /// </summary>
    /// <param name="command">An edit of the contents, or a change of members or invitations.</param>
    /// <param name="on">The version of the encrypted log that the command is based on.</param>
    /// <param name="author">The key that the edit is built with.</param>
    /// <param name="batch">Appends the entries.</param>
    public Reject? Write(IObjectCommand command, DagVersion on, SecretKey author, LocalObject.Batch batch)
    {
        if (command is ObjectMessages.At at) command = at.Command;
        if (Members is not { } members) return LocalObject.NoReadAccess;
        if (command is FormerMemberRevocation revocation) on = revocation.VersionIn(Outer);
        if (command is not IMemberCommand && AddMissingRevocations(members, ref on, batch) is { } refusal) return refusal;
        if (command is LinkMessages.Tend { Scope: UpkeepScope.All }) on = RepeatRemovalsBesideRevocations(members, on, batch);
        on = LimitHeads(RemoveStrangersFromHome(members, on, batch));
        return command is IMemberCommand change
            ? WriteMemberChange(change, members, on, batch)
            : WriteEdit(command, members, on, author, batch);
    }

    /// <summary>Returns the details of a refusal by <see cref="Write"/>, such as the rule that a transaction breaks, or null.</summary>
    public object? Explain(IObjectCommand command, DagVersion on, SecretKey author)
    {
        if (Members?.TypeId == GroupSpace.Id) return null;   // It takes no write, whatever its rules say.
        try
        {
            return ContentsAt(on) is var (contents, at) ? command.Explain(contents, at, author) : null;
        }
        catch (Exception error) when (LocalObject.IsCallerError(error))
        {
            return null;   // The command could not be built, which the refusal says already.
        }
    }

    /// <summary>
    /// Runs a query at a version of the encrypted log. Returns <see cref="ObjectProtocol.Answered"/> or <see cref="ObjectProtocol.Refused"/>.
    /// </summary>
    public object Answer(IObjectQuery query, DagVersion version)
    {
        if (query is ObjectMessages.Counting counting) return new ObjectProtocol.Answered(Counts(counting, version));
        if (NeedsNoKey(query)) return new ObjectProtocol.Answered(query.Answer(Outer, version));

        var readable = query is AccessMessages.AsMembersSee ? Members?.At(version) : ContentsAt(version);
        if (readable is not var (contents, at))
        {
            // This device cannot decrypt the object yet. If the query asks for the changes since a version, report no change and return
            // that same version. The caller then asks from there again, and misses nothing once this device is a member.
            if (query is ObjectMessages.Since { Version: var unchanged })
                return new ObjectProtocol.Answered(new ObjectMessages.Changed(null, unchanged));
            return new ObjectProtocol.Refused(LocalObject.NoReadAccess);
        }
        if (query is not ObjectMessages.Since since) return new ObjectProtocol.Answered(query.Answer(contents, at));

        // The caller's version refers to the encrypted log. Convert it to the matching version of the decrypted contents.
        if (local.WhyNoVersion(since.Version, out var before) is { } unknown) return new ObjectProtocol.Refused(unknown);
        if ((contents.Scope.ExternalPermissions as DecryptedContents)?.MarkedVersionOf(since.Version) is { } shown) before = shown;
        else if (before.Tips.Length > 0) before = ContentsAt(since.WasFrontier ? Members!.VersionShownAt(before) : before)!.Value.At;
        var change = since.Delta.Between(contents, before, at);
        return new ObjectProtocol.Answered(new ObjectMessages.Changed(change, Log.PositionOf(version)));
    }

    /// <summary>Returns true if a query reads only the unencrypted parts of the log.</summary>
    public static bool NeedsNoKey(IObjectQuery query) =>
        query is MemberMessages.GetMembers or LinkMessages.GetLinks or GetMemberNodes or GetPayers or GetRemovedDevices;

    /// <summary>Returns a copy of the status with the fields that only a private object has.</summary>
    public ObjectProtocol.Status WithAccess(ObjectProtocol.Status status)
    {
        var access = CurrentAccess;
        return status with
        {
            IsPrivate = true,
            Access = access.Access,
            EndedBy = access.End?.By,
            EndCause = access.End?.Cause ?? default,
            OnlyHere = access.End?.OnlyHere ?? 0,
            WaitingForKey = Members?.WaitingForKeyAt(access) ?? 0,
            Moves = Members?.Moves is [_, ..] moves
                ? moves.Select(move => new ObjectMove(move.To, KeyId.Parse(move.Author))).ToArray()
                : [],
        };
    }

    private PrivateObject Outer => (PrivateObject)local.Replica.Object!;

    private MissingRevocations MissingRevocations => field ??= new(local.Journal, Members!);

    private DagLog Log => local.Replica.Log;

    private AccessTracker.AccessState CurrentAccess => Members?.AccessAt(local.VisibleVersion) ?? AccessTracker.AccessState.NeverMember;

    // Returns the version for the caller's own entries. Only those hand out keys, because strangers remain until the last removal.
    private DagVersion RemoveStrangersFromHome(MemberView members, DagVersion on, LocalObject.Batch batch)
    {
        if (HomeStrangers.RemovalsFor(members) is not [_, ..] removals) return on;
        bool isOnLatest = Log.Includes(on, Log.FrontierVersion);
        foreach (var changes in removals) AppendAll(now => members.Entries(null, changes, now).Take(1), LimitHeads(Log.FrontierVersion), batch);
        return isOnLatest ? Log.FrontierVersion : on;
    }

    // Returns the version for the upkeep's other entries. Only those hand out keys, because keys must not be based on an earlier version.
    private DagVersion RepeatRemovalsBesideRevocations(MemberView members, DagVersion on, LocalObject.Batch batch)
    {
        if (RepeatedRemovals.BesideRevocations(members) is not [_, ..] removals) return on;
        foreach (var (change, version) in removals) AppendAll(now => members.Entries(null, [change], now).Take(1), LimitHeads(version), batch);
        return Log.FrontierVersion;
    }

    private Reject? AddMissingRevocations(MemberView members, ref DagVersion on, LocalObject.Batch batch)
    {
        if (MissingRevocations.Find() is not [_, ..] strikes || !members.MayWrite) return null;
        bool isOnLatest = Log.Includes(on, Log.FrontierVersion);
        var refusal = AppendAll(now => members.Entries(null, strikes, now), LimitHeads(Log.FrontierVersion), batch);
        if (isOnLatest) on = Log.FrontierVersion;
        return refusal;
    }

    // Writes a change of members or invitations. Unlike an edit, this is allowed on a removed device, which may be rejoining by invitation,
    // or signing with the recovery phrase.
    private Reject? WriteMemberChange(IMemberCommand command, MemberView members, DagVersion on, LocalObject.Batch batch)
    {
        var removed = members.AccessAt(Log.FrontierVersion).End;
        // The response to a write names the last entry written.
        // This command may write nothing, so default to the object's id, which is the hash of its first entry.
        if (batch.Last == default) batch.Last = local.Replica.Id;
        Reject why = default;
        if (AppendAll(now => command.Entries(members, now, out why) ?? [], on, batch) is { } refusal)
            return removed?.Explained(refusal) ?? refusal;
        return why == default ? null : why;
    }

    private Reject? WriteEdit(IObjectCommand command, MemberView members, DagVersion on, SecretKey author, LocalObject.Batch batch)
    {
        if (members.AccessAt(Log.FrontierVersion).End is { } removed) return removed.Refusal;
        if (ContentsAt(on) is not var (contents, at)) return LocalObject.NoReadAccess;
        if (members.TypeId == GroupSpace.Id) return members.Moves.Count > 0 ? MoveMessages.Upgraded : MoveMessages.NotUpgraded;
        if (members.Moves is [var move, ..]) return MoveMessages.Refusal(move.To);
        // Check the write permission at the latest version, not at the edit's own version.
        // If the permission was lost in between, the log would accept the edit, but every member would ignore it.
        if (!members.MayWrite) return NoWriter;

        if (LocalObject.Build(command, contents, at, author, out var why) is not Literal.Map operation) return why;
        if (JsonText.Write(operation.Without(GuardedObject.Nonce)).Length > MemberView.OperationBytesMax)
            return new(RejectCode.OverLimit, $"an operation in a private object has at most {MemberView.OperationBytesMax:N0} bytes");
        if (contents.Check(operation, at) is Verdict.Refused(var refused)) return refused;

        // The edit may be based on an old version, but a new encryption key must not be.
        // So write any new key first, on top of the latest version.
        // Every device then receives the known member removals before the key, and will not pass the key to a removed member.
        var latest = LimitHeads(Log.FrontierVersion);
        bool isOnLatest = Log.Includes(on, latest);
        if (!isOnLatest && AppendAll(now => members.Entries(null, [], now), latest, batch) is { } keysRefused) return keysRefused;
        return AppendAll(now => members.Entries(operation, [], now), on, batch);
    }

    // Appends each payload to the log, and returns the reason if one is refused.
    // The payloads are enumerated lazily, because each one is built on the entry that was appended before it.
    private Reject? AppendAll(Func<Func<DagVersion>, IEnumerable<Literal.Map>> payloads, DagVersion on, LocalObject.Batch batch)
    {
        foreach (var payload in payloads(() => on))
        {
            int entry = batch.Append(payload, on, out var why);
            if (entry < 0) return why;
            on = Log.MinimalCover(Log.VersionOf([.. on.Tips, entry]));
        }
        return null;
    }

    private DagVersion LimitHeads(DagVersion version) =>
        version.Tips.Length > local.TipsMax ? Members!.Outer.LimitHeads(version, local.TipsMax, local.LastOwnEntry) : version;

    // In a space with rules, the settled order decides which contents take effect. Other entries depend only on the rights of their authors.
    private object Counts(ObjectMessages.Counting query, DagVersion version)
    {
        object byRights = query.Answer(Outer, version);
        if (ContentsAt(version) is not (ReplicatedSpace space, var at) || byRights is not bool[] counts) return byRights;
        var settled = space.Settle(at);
        bool HasContents(ContentHash entry) => Outer.Scope.Log.TryIndex(entry, out int number) && Outer.EntryAt(number).Content is not null;
        return query.Entries.Select((entry, i) => HasContents(entry) ? settled.VerdictOf(entry)?.IsLive ?? counts[i] : counts[i]).ToArray();
    }

    private static readonly Reject NoWriter = new(RejectCode.InvalidOperation, "the author may not write");
}
