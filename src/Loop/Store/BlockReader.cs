using Hhs.Actors.Journal;

namespace Hhs.Loop;

/// <summary>Reads, verifies and unpacks blocks. A damaged block is reported as <see cref="InvalidDataException"/>.</summary>
internal sealed class BlockReader(BlockFile file)
{
    /// <summary>Returns a block's index, and keeps it in the block.</summary>
    public BlockIndex IndexOf(StoredBlock block) => block.Index ??= BlockCodec.DecodeIndex(ReadVerified(block), block.Count);

    /// <summary>Returns a block's payloads. The caller decides whether the block keeps them.</summary>
    public ReadOnlyMemory<byte>[] PayloadsOf(StoredBlock block) => block.Payloads ?? BlockCodec.DecodePayloads(ReadVerified(block), block.Count);

    public bool IsIntact(StoredBlock block) => StoredBlock.ChecksumOf(Read(block)) == block.Checksum;

    private byte[] ReadVerified(StoredBlock block)
    {
        byte[] bytes = Read(block);
        return StoredBlock.ChecksumOf(bytes) == block.Checksum ? bytes : throw new InvalidDataException("a block of the store is damaged");
    }

    // A read that fails says nothing about the stored bytes, so it must not count as damage.
    private byte[] Read(StoredBlock block)
    {
        try
        {
            return file.Read(block);
        }
        catch (IOException failure)
        {
            throw new JournalException(JournalFault.InputOutput, failure.Message, failure);
        }
    }
}
