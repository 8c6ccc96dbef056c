using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>All items are read in one walk, and their texts are copied. A single item takes the plain way, so it shows what is right.</summary>
public sealed class AllItemsTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(1, false, null), InlineData(2, true, null), InlineData(3, false, "_rev")]
    public async Task Reading_all_items_of_a_map_gives_the_same_values_as_reading_each_key_at_current_and_past_versions(
        int seed, bool isPrivate, string? versionIn)
    {
        var random = new Random(seed);
        await using var ann = await PageMap.MakeAsync(isPrivate, versionIn);
        await WriteAsync(ann, random);
        await using var bob = await ann.GuestAsync();
        await WriteAsync(ann, random);
        string past = PageMap.Text(((Literal.Map)await ann.AskAsync("object.status"))["frontier"]!);
        await WriteAsync(bob, random);
        await ann.MeetAsync(bob);

        foreach (string at in (string[])["null", past])
        {
            await ann.RestartAsync();
            var all = (Literal.Array)await ann.AskAsync("map.all", $"{{'at':{at}}}");
            Assert.Equal(JsonText.Write(new Literal.Array([.. all.Items])), JsonText.Write(all));
            var items = all.Items.ToArray().Cast<Literal.Map>().ToDictionary(told => told.Text("key")!, told => told["item"]!);
            Assert.InRange(items.Count, Keys.Length / 4, Keys.Length - 1);

            await ann.RestartAsync();
            foreach (string key in Keys)
                Assert.Equal(await ann.AskAsync("map.get", $"{{'key':{Json(key)},'at':{at}}}"), items.GetValueOrDefault(key, CallResults.Null));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Serializing_items_for_a_page_allocates_at_most_seven_times_their_JSON_size()
    {
        await using var tab = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"));
        byte[] text = JsonText.Write(Literal.Map.FromPairs([.. Enumerable.Range(0, 20).Select(i => KeyValuePair.Create($"p{i}", (Literal)i))]));
        StoredItem[] items = [.. Enumerable.Range(0, 1_000).Select(i => new StoredItem($"{i}", text))];
        var page = new PageItems(new CallArguments(tab, Literal.Map.Empty));

        long before = GC.GetAllocatedBytesForCurrentThread();
        int length = JsonText.Write(page.ToJson(items)).Length;

        // A buffer that doubles, the writer's buffer, and the result. Parsed items take over ten times their text.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, length, 7L * length);
    }

    private static async Task WriteAsync(PageMap page, Random random)
    {
        for (int i = 0; i < 25; i++)
        {
            string key = Json(Keys[random.Next(Keys.Length)]);
            await (random.Next(8) switch
            {
                0 => page.AskAsync("map.remove", $"{{'key':{key}}}"),
                1 => page.AskAsync("map.update", $"{{'key':{key},'item':{{'n':{i}}}}}"),
                _ => page.AskAsync("map.put", $"{{'key':{key},'item':{Items[random.Next(Items.Length)]}}}"),
            });
        }
    }

    private static string Json(string key) => PageMap.Text(key);

    private static readonly string[] Keys = [.. Enumerable.Range(0, 60).Select(i => $"{i}{((string[])["", "/a", "\\", "\n", "é🙂", "/"])[i % 6]}")];
    private static readonly string[] Items = ["{'n':1,'t':'a'}", "{'t':'}\\\\,é','in':{'x':[1,null]}}", "{'n':null}", "{}", "null", "true", "false", "7", "'text'", "[{'n':1}]"];
}
