using System.Runtime.InteropServices.JavaScript;
using Hhs.Actors.Journal;

namespace Hhs.Tab;

/// <summary>The second half of a recovery phrase, in a file beside the store's (OPFS).</summary>
/// <remarks>A browser opens no file at once. So the worker's script has made and read it beforehand, and holds an answer back until it is erased.</remarks>
internal sealed partial class WorkerKey : IKeyFile
{
    public string Name => "NAME.key";

    public byte[] Read() => Bytes();

    public void Write(byte[] key) => throw new JournalException(JournalFault.Unwritable, "the page has no file for a new recovery phrase: load it again");

    public void Erase() => EraseSoon();

    [JSImport("key", "file")] private static partial byte[] Bytes();

    [JSImport("eraseKey", "file")] private static partial void EraseSoon();
}
