using Hhs.Actors.Journal;
using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>Protects a file from the repairs that a <see cref="FileJournal"/> makes while reading. Those repairs then apply only in memory.</summary>
/// <param name="file">The file, which stays open; null for a missing file.</param>
internal sealed class ReadOnlyStoreFile(IStoreFile? file) : IStoreFile
{
    public long Length { get; private set; } = file?.Length ?? 0;

    public void Read(long offset, Span<byte> buffer)
    {
        try
        {
            file?.Read(offset, buffer);
        }
        catch (IOException failure)   // The journal would report it as a full disk.
        {
            throw new JournalException(JournalFault.InputOutput, failure.Message, failure);
        }
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes) => throw new IOException("the old store is read-only");

    public void Truncate(long length) => Length = length;

    public void Dispose()
    {
    }
}
