using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Login;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A model of the server's <c>LostAccessReporter</c>, for one socket. Use it on the server's event loop.</summary>
internal sealed class ServerReports(ServerWorld world, SimulatedDevice device, Action onFileArrived)
{
    private readonly HashSet<ContentHash> _fetching = [];
    private bool _hasReported;

    private SimulatedServer Server => world.Server;

    /// <summary>Returns the report for a device without access, and starts to fetch its missing files. Returns null if none is due.</summary>
    public LoginMessage.Saved? Report(LoginMessage.HeldCopy? copy)
    {
        var fate = Server.Generation.FateOf(copy?.Generation);
        if (!Server.IsServing || fate == CopyFate.Gone) return _hasReported ? new(ServerWorld.CollectionName, [], []) : null;

        KeyId[] keys = [.. device.WriterKeys];
        var photos = world.Writes.Where(write => write.Device == device).Select(write => write.File).OfType<Photo>().ToDictionary(photo => photo.Id);
        var local = Server.Copy!;
        var saved = (SavedWrites)new SavedWrites.Get(keys, [.. photos.Keys]).Answer(local.Replica.Object!, local.VisibleVersion);
        var missing = saved.Files.Where(file => photos.TryGetValue(file.Id, out var photo) && !Server.HasFile(photo)).ToList();
        foreach (var file in missing.Where(file => _fetching.Add(file.Id))) _ = FetchAsync(file);

        var generations = new GenerationStore(Server.Peer.Journal);
        ContentHash[] forgotten = fate == CopyFate.Moved ? [.. generations.LastEntriesOf(ServerWorld.CollectionName, copy!.Generation, keys)] : [];
        _hasReported = true;
        return new(ServerWorld.CollectionName, [.. forgotten, .. saved.Heads], missing.ConvertAll(file => file.Id));
    }

    private async Task FetchAsync(SavedWrites.File file)
    {
        bool hasArrived = await Server.Peer.Attachments.FetchFromAsync(device.Key, Server.Id, file.Id, file.Size, default).ConfigureAwait(false);
        _fetching.Remove(file.Id);
        if (hasArrived) Server.Enqueue(onFileArrived);
    }
}
