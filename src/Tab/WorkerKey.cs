using System.Runtime.InteropServices.JavaScript;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Tab;

/// <summary>
/// The key file next to the store in the browser's file system (OPFS). The user's recovery phrase is split between the store and this file.
/// </summary>
/// <remarks>
/// A browser cannot open a file synchronously, so the worker's JavaScript creates and reads the file in advance.
/// Erasing is asynchronous too. The JavaScript delays its response to the page's current call until the file is erased.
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
