using System.Runtime.Versioning;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>
/// Allows access to a store's key file only while the store is open, because afterwards the folder may be erased or belong to another peer.
/// </summary>
[UnsupportedOSPlatform("browser")]
internal sealed class StoreKeyFile(IKeyFile file, DeviceJournal store) : IKeyFile
{
    public string Name => file.Name;

    public byte[] Read()
    {
        byte[] key = [];
        store.WhileOpen(() => key = file.Read());
        return key;
    }

    public void Write(byte[] key) => store.WhileOpen(() => file.Write(key));

    public void Erase() => store.WhileOpen(file.Erase);
}
