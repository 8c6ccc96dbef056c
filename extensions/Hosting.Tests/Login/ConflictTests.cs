using Hhs.Actors.Collections;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The C# sample of docs/data/conflicts.md.</summary>
public sealed class ConflictTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_offline_edit_is_saved_as_a_conflict_and_resolved_for_everybody()
    {
        await using var server = await new TeamServer().StartAsync();
        var cards = server.Services.GetRequiredService<IReplicatedMaps<Card>>()["a"];
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var annsCards = await ann.OpenAsync();
        await ann.SaveAsync("Draft");
        await ann.LeaveAsync();
        await annsCards.UpdateAsync("Draft", card => card with { Title = "Agenda" });
        await cards.UpdateAsync("Draft", card => card with { Title = "Minutes" });
        await ann.ComeBackAsync(server);
        Assert.Empty((await ann.SavedAsync()).Refused);
        string hidden = (await cards.GetAsync("Draft"))!.Title == "Agenda" ? "Minutes" : "Agenda";

        foreach (var conflict in await cards.ConflictsAsync())
        {
            var values = conflict.Under.Candidates.Select(candidate => $"{candidate.Value}");   // as JSON
            int choice = AskUser(conflict.Key, conflict.Property, values);
            await cards.ResolveAsync(conflict, choice);
        }

        Assert.Equal(hidden, (await cards.GetAsync("Draft"))!.Title);
        await Eventually.Holds(async () => (await annsCards.ConflictsAsync()).Count == 0 && (await ann.TitlesAsync()).Contains(hidden), "Ann has the choice");
    }

    private static int AskUser(string key, string property, IEnumerable<string> values)
    {
        Assert.Equal(("Draft", "title"), (key, property));
        Assert.Equal(["\"Agenda\"", "\"Minutes\""], values.Order());
        return 0;
    }
}
