namespace Hhs.Bench.Company;

/// <summary>A server and its devices, in this library or in Hocuspocus.</summary>
/// <remarks>Each device belongs to another user. It has some jobs of its own, with three items each, and two maps that all devices share.</remarks>
internal interface ICompany : IAsyncDisposable
{
    const int SharedMaps = 2, ItemsPerSharedMap = 50;

    IMeasuredServer Server { get; }

    /// <summary>Fills the server's store, and leaves a newly started server to which no device is connected.</summary>
    Task PrepareAsync();

    /// <summary>Connects all devices at once, and waits until each has all its collections.</summary>
    Task FirstSyncAsync();

    /// <summary>Adds an item to a shared map on one device, and waits until all devices have it.</summary>
    Task ShareChangeAsync(int device);

    /// <summary>Starts a new server on the same store. The devices stay disconnected.</summary>
    Task RestartAsync();

    /// <summary>Connects all devices again, and waits until each is in sync.</summary>
    Task ReconnectAsync();

    /// <summary>Lets the first devices add items to their first jobs. Each adds the next item when the server has confirmed the previous one.</summary>
    Task WriteOwnAsync(int writers, int writesPerDevice);

    /// <summary>Does the same with one shared map, and waits until all devices have all items.</summary>
    Task WriteSharedAsync(int writers, int writesPerDevice);
}
