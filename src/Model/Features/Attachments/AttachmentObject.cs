namespace Hhs.Model;

/// <summary>
/// The log that stores one attached file, split into encrypted pieces.
/// The first entry lists the hash of every piece, and piece k is entry k + 1.
/// So the log cannot fork, and replicas differ only in how many pieces they have.
/// </summary>
/// <remarks>Source: docs/protocol/attachments.md#the-object.</remarks>
internal sealed class AttachmentObject(ObjectScope scope, Literal.Map create) : ReplicatedObject(scope)
{
    private readonly byte[] _hashes = Convert.FromBase64String(create.Text("pieces")!);

    /// <inheritdoc/>
    public override string TypeId => AttachmentType.Id;

    /// <summary>The number of pieces in the complete attachment.</summary>
    public int PieceCount => _hashes.Length / ContentHash.SizeBytes;

    /// <summary>Returns the hash of the payload that holds the given piece of the attached file. Any thread may call this method.</summary>
    public ContentHash HashOf(int piece) => ContentHash.FromDigest(_hashes.AsSpan(piece * ContentHash.SizeBytes, ContentHash.SizeBytes));

    /// <inheritdoc/>
    public override Verdict Check(Literal payload, DagVersion at) => Check(payload, CanonicalJson.Hash(payload), at.Tips.Length, at);

    /// <summary>
    /// Describes the difference between two versions only by the numbers of added and removed entries.
    /// The entries hold encrypted pieces of a file, which cannot be read without the file's key.
    /// </summary>
    public override OpaqueDelta Delta(DagVersion start, DagVersion end) => new(
        Scope.Log.EntriesBetween(start, end).Count, Scope.Log.EntriesBetween(end, start).Count, ObjectDelta.BoundOf(Scope.Log, start, end));

    /// <inheritdoc/>
    public override IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry) => [];

    internal override bool SupportsSnapshots => false;

    internal override Verdict CheckEntry(Entry entry, DagVersion at) => Check(entry.Payload, entry.Header.PayloadHash, entry.Header.PrevEntryHashes.Count, at);

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() => [AttachmentType.MarkerTag];

    private Verdict Check(Literal payload, ContentHash hash, int predecessors, DagVersion at)
    {
        if (predecessors != 1) return Invalid("a piece of an attachment has one predecessor");
        int piece = at.Tips[0];
        if (piece >= PieceCount) return Invalid($"the attachment has {PieceCount} pieces, and nothing can be added to it");
        if (hash != HashOf(piece)) return Invalid($"this is not piece {piece} of the attachment");
        if (AttachmentPayloads.IsPiece(payload)) return Verdict.Valid;
        return Invalid($"a piece of an attachment has at most {PieceCodec.EncryptedBytes:N0} bytes in 'bytes', and nothing else");
    }
}
