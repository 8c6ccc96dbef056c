using System.Runtime.InteropServices.JavaScript;
using Hhs.Actors.Journal;

namespace Hhs.Tab;

/// <summary>The key file next to the store in the browser's file system (OPFS), which holds the second half of the recovery phrase.</summary>
/// <remarks>
/// A browser cannot open a file synchronously. So the worker's script creates and reads the file in advance.
/// After an erase, the script holds the response back until the file is erased.
/// </remarks>
internal sealed partial class WorkerKey : IKeyFile
{
    public string Name => "NAME.key";

    public byte[] Read() => Bytes();

    public void Write(byte[] key) => throw new JournalException(JournalFault.Unwritable, "the page has no file for a new recovery phrase: reload it");

    public void Erase() => EraseSoon();

    [JSImport("key", "file")] private static partial byte[] Bytes();

    [JSImport("eraseKey", "file")] private static partial void EraseSoon();
}
