using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Parts;

/// <summary>An object that was opened by a false state and written to. The node is started again before the log comes.</summary>
public sealed class ForgedSnapshotTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-false-state").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("milk eggs salt", "milk", "eggs salt")]
    [InlineData("eggs salt", "", "eggs salt")]
    [InlineData("milk salt", "milk salt", "")]
    public async Task Writes_based_on_a_false_snapshot_are_applied_to_the_full_copy_if_valid_and_otherwise_set_aside(
        string written, string standing, string setAside)
    {
        await using var whole = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] }, LogProbe.Config);
        var set =
            new SetHandle(await whole.Objects.CreateAsync(SetPayloads.Create(new() { Seed = "shopping", AcceptRedundantAdd = false }, forOriginals: false)));
        await set.AddAsync("bread");
        await TakeStateWithoutAsync("eggs", set, whole);
        await using (var offline = await HhsNode.StartAsync(new() { DataDirectory = _folder }, LogProbe.Config))
        {
            var part = new SetHandle(await offline.OpenAsync(set.Id));
            foreach (string item in Words(written)) await part.AddAsync(item);
        }

        await using (var phone = await HhsNode.StartAsync(new() { DataDirectory = _folder, Peers = [whole.Address()] }, LogProbe.Config))
        {
            await Eventually.Holds(async () => (await phone.Parts.ListAsync()).Count == 0, "the whole object has taken over");
            var copy = await phone.OpenAsync<SetHandle>(set.Id);
            Assert.Equal(Words($"bread eggs {standing}").Order(), (await copy.ContentsAsync()).Elements.Select(e => ((Literal.String)e.Element).Value).Order());
        }
        await using var later = await HhsNode.StartAsync(new() { DataDirectory = _folder }, LogProbe.Config);
        Assert.Equal(Words(setAside), later.Parts.ChangesSetAside(set.Id).Select(change => ((Literal.Map)change).Text("element")));
        await later.Objects.DropAsync(set.Id);
        Assert.Empty(later.Parts.ChangesSetAside(set.Id));
    }

    // The folder gets what the set holds now, as the state of the version that has one more element.
    private async Task TakeStateWithoutAsync(string element, SetHandle set, HhsNode whole)
    {
        await using (var phone = await HhsNode.StartAsync(new() { DataDirectory = _folder, Peers = [whole.Address()] }, LogProbe.Config))
            await phone.Parts.TakeAsync(set.Id, "all", [whole.KeyId]);
        await set.AddAsync(element);
        var status = await set.Object.StatusAsync();
        await using var offline = await HhsNode.StartAsync(new() { DataDirectory = _folder }, LogProbe.Config);
        var stored = new StoredPart(offline.Journal, set.Id);
        var honest = stored.Read()!.Value.Base;
        var claim = SignedSnapshot.Make(honest.Claim.Head with { Tips = status.Frontier, Entries = status.Entries }, Mesh.MeshNet.NewKey());
        stored.ReplaceBase(honest with { Claim = claim });
        stored.Terms = stored.Terms! with { ThenWhole = true };
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
