using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Blazor;

/// <summary>The key that protects the recovery phrase. It is committed together with the store's other files.</summary>
internal sealed class BrowserKeyFile(IStoreFile file) : IKeyFile
{
    public string Name => "the key in the browser's database";

    public byte[] Read()
    {
        byte[] key = new byte[Math.Min(file.Length, BytesMax)];
        FileJournal.TranslateIoErrors(() => file.Read(0, key));
        return key;
    }

    public void Write(byte[] key) => FileJournal.TranslateIoErrors(() =>
    {
        file.Write(0, key);
        file.Truncate(key.Length);
    });

    public void Erase() => FileJournal.TranslateIoErrors(() => file.Truncate(0));

    private const int BytesMax = 1024;
}
