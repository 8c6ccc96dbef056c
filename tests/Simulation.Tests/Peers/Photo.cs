using Hhs.Actors.Attachments;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>An attachment that an honest peer has added to its end.</summary>
/// <param name="Reference">The answer of the addition.</param>
/// <param name="Bytes">The file.</param>
internal sealed record Photo(Attachment Reference, byte[] Bytes)
{
    public ContentHash Id => Reference.Id;

    /// <summary>Its whole log, made from the file and the key.</summary>
    public IReadOnlyList<Entry> Entries => field ??= MakeEntries();

    public bool IsWholeAt(HonestPeer peer) => peer.Tab.Journal.Contains(Id, Entries[^1].Hash);

    public override string ToString() => $"{Reference.Name} ({Id.Short})";

    private List<Entry> MakeEntries()
    {
        byte[] padded = new byte[PieceCodec.PaddedLength(Bytes.Length)];
        Bytes.CopyTo(padded, 0);
        byte[][] boxes = [.. padded.Chunk(PieceCodec.Bytes).Select((piece, number) => PieceCodec.Encrypt(Reference.Key, number, piece))];
        byte[] hashes = [.. boxes.SelectMany(box => CanonicalJson.Hash(AttachmentPayloads.Piece(box)).ToBytes())];
        List<Entry> entries = [Entry.Make(AttachmentPayloads.Create(hashes), Position.Empty)];
        foreach (byte[] box in boxes) entries.Add(Entry.Make(AttachmentPayloads.Piece(box), [entries[^1].Hash]));
        return entries;
    }
}
