using System.Net.Http.Json;
using Hhs.Actors.Tests;

namespace Hhs.Packages.Tests;

/// <summary>The apps of samples/ on the packages, in two processes that sync.</summary>
[Collection(Packed.Collection)]
[Trait("Category", "Long")]
[Trait("Category", "Release")]
public sealed class SampleAppTests(Packed packed)
{
    [Fact(Timeout = Hang.Test)]
    public async Task Two_to_do_apps_sync_again_after_one_was_restarted()
    {
        await SampleApp.BuildAsync(packed, "Todo");
        await using var bobs = Todo("bob", "ws://127.0.0.1:0");
        using var bob = await ClientAsync(bobs);
        string key, listening;
        await using (var anns = Todo("ann", "ws://127.0.0.1:0"))
        {
            using var ann = await ClientAsync(anns);
            listening = await anns.ReadBehindAsync("listening on ");
            key = await (await ann.PostAsJsonAsync("/todos", new { text = "bread" })).Content.ReadAsStringAsync();
            (await bob.PostAsync($"/join?invitation={await ann.GetStringAsync("/invitation")}", null)).EnsureSuccessStatusCode();
            await Eventually.Holds(async () => (await bob.GetStringAsync("/todos")).Contains("bread", StringComparison.Ordinal), "bob has it");
            Assert.Equal(0, await anns.StopAsync());
        }
        (await bob.PutAsJsonAsync($"/todos/{key}", new { text = "bread", done = true })).EnsureSuccessStatusCode();
        await using var again = Todo("ann", listening);
        using var later = await ClientAsync(again);
        await Eventually.Holds(async () => (await later.GetStringAsync("/todos")).Contains("true", StringComparison.Ordinal), "ann sees what bob did while she was away");
        Assert.Equal("Healthy", await later.GetStringAsync("/health"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_private_key_in_the_folder_of_a_web_project_is_not_published_with_it()
    {
        packed.Outside.Write("samples/Todo/data/identity.json", "{}");
        packed.Outside.Write("samples/Todo/data/store.db.lock", "");
        packed.Outside.Write("samples/Todo/data/other.json", "{}");
        await SampleApp.BuildAsync(packed, "Todo");
        await packed.Outside.DotnetAsync("samples/Todo", "publish", "-o", packed.Outside.At("published"));
        foreach (string output in (string[])["apps/Todo", "published"])
            Assert.Equal(["other.json"], Directory.GetFiles(packed.Outside.At($"{output}/data")).Select(Path.GetFileName));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_instances_of_the_worker_sample_receive_each_others_disk_reports()
    {
        await SampleApp.BuildAsync(packed, "Worker");
        await using var ann = SampleApp.Start(packed, "Worker", "--machine", "ann", "--Hhs:data-directory", "ann", "--Hhs:listen:0", "ws://127.0.0.1:0");
        string invitation = await ann.ReadBehindAsync("--join ");
        await using var bob = SampleApp.Start(packed, "Worker", "--machine", "bob", "--Hhs:data-directory", "bob", "--Hhs:listen:0", "ws://127.0.0.1:0", "--join", invitation);
        await ann.ReadBehindAsync("bob has ");
        await bob.ReadBehindAsync("ann has ");
        Assert.Equal((0, 0), (await ann.StopAsync(), await bob.StopAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_chat_sample_delivers_messages_both_ways_including_those_sent_before_a_user_joined()
    {
        await SampleApp.BuildAsync(packed, "Chat");
        await using var ann = SampleApp.Start(packed, "Chat", "ann", "ws://127.0.0.1:0");
        string invitation = await ann.ReadBehindAsync("Others join with: dotnet run NAME ");
        await ann.Input.WriteLineAsync("Is anybody there?");
        await using var bob = SampleApp.Start(packed, "Chat", "bob", invitation);
        await bob.ReadBehindAsync("ann: Is anybody");
        await bob.Input.WriteLineAsync("I am.");
        await ann.ReadBehindAsync("bob: I");
        foreach (var one in (SampleApp[])[ann, bob])
        {
            one.Input.Close();
            Assert.Equal(0, await one.EndAsync());
        }
    }

    private SampleApp Todo(string folder, string listen) => SampleApp.Start(packed, "Todo", "--urls", "http://127.0.0.1:0", "--Hhs:data-directory", folder, "--Hhs:listen:0", listen);

    private static async Task<HttpClient> ClientAsync(SampleApp app) => new() { BaseAddress = new(await app.ReadBehindAsync("Now listening on: ")) };
}
