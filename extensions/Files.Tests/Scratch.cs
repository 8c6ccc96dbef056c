using Hhs.Actors.Node;

namespace Hhs.Files.Tests;

/// <summary>A node in memory, and a folder for files; both are gone after the test.</summary>
public abstract class Scratch : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-files-").FullName;

    protected HhsNode Node { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Node = await HhsNode.StartAsync(new());

    public async ValueTask DisposeAsync()
    {
        await Node.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    protected string At(string name) => Path.Combine(_folder, name);

    protected string Write(string name, string text)
    {
        File.WriteAllText(At(name), text);
        return At(name);
    }

    protected async Task<int> EntriesAsync(ObjectHandle handle) => (await handle.StatusAsync()).Entries;
}
