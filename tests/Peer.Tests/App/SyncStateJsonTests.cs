using System.Text.Json;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Peer.Tests.App;

/// <summary>An app can log or send its sync state as JSON.</summary>
public sealed class SyncStateJsonTests
{
    [Fact]
    public void Rejected_writes_and_their_versions_survive_a_JSON_round_trip()
    {
        var write = (Position.Of(ContentHash.Of([1])), Position.Of(ContentHash.Of([2])));
        string json = JsonSerializer.Serialize(new SyncState(default, SyncStatus.Expired, Trouble: null, Unsaved: 0, [write]), JsonSerializerOptions.Web);
        Assert.Contains("\"rejected\":[{\"before\":[", json, StringComparison.Ordinal);
        Assert.Equal([write], JsonSerializer.Deserialize<SyncState>(json, JsonSerializerOptions.Web)!.Rejected);
    }
}
