using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Collections;

/// <summary>An old app edits nested classes to which a newer app has added a property.</summary>
public sealed class UnknownNestedPropertyTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Each_way_to_save_an_item_keeps_unknown_properties_at_any_depth()
    {
        await using var node = await HhsNode.StartAsync(new());
        var (newer, old) = (await node.MapAsync<Visit<Address>>("visits"), await node.MapAsync<Visit<OldAddress>>("visits"));
        Func<Visit<OldAddress>, Task>[] ways =
        [
            visit => old.PutAsync("a", visit), visit => old.PutAsync([new("a", visit)]), visit => old.UpdateAsync("a", _ => visit),
            visit => old.SaveAsync("a", visit),
        ];
        foreach (var save in ways)
        {
            await newer.RemoveAsync("a");
            Dictionary<string, Address> rooms = new() { ["x"] = new("Ulm", null, 5), ["y"] = new("Pisa", null, 6) };
            await newer.PutAsync("a", new(new("Rome", "Via 1", 2), [new("Wels", null, 3), new("Graz", null, 4)], rooms));
            var seen = (await old.GetAsync("a"))!;
            await save(seen with { Place = new("Bonn", null), Stops = [seen.Stops[1]], Rooms = new() { ["x"] = new("Linz", null) } });

            var saved = (await newer.GetAsync("a"))!;
            Assert.Equal([new("Bonn", null, 2), new("Graz", null, 4), new("Linz", null, 5)], (Address[])[saved.Place, .. saved.Stops, .. saved.Rooms.Values]);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_item_that_is_a_dictionary_keeps_the_unknown_properties_of_its_values()
    {
        await using var node = await HhsNode.StartAsync(new());
        var (newer, old) = (await node.MapAsync<Dictionary<string, Address>>("homes"), await node.MapAsync<Dictionary<string, OldAddress>>("homes"));
        await newer.PutAsync("a", new() { ["x"] = new("Rome", null, 2), ["y"] = new("Wels", null, 3) });
        await old.UpdateAsync("a", _ => new() { ["x"] = new("Bonn", null) });
        Assert.Equal(new Address("Bonn", null, 2), Assert.Single((await newer.GetAsync("a"))!).Value);
    }

    internal sealed record Visit<T>(T Place, List<T> Stops, Dictionary<string, T> Rooms, [Version] string? Version = null);

    internal sealed record OldAddress(string City, string? Street);

    internal sealed record Address(string City, string? Street, int Floor = 0);
}
