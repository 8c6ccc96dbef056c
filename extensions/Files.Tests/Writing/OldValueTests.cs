using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Files.Tests.Writing;

/// <summary>Ann edits an export, while others edit the object.</summary>
public sealed class OldValueTests : Scratch
{
    internal sealed record Person(string Town, string? Phone = null, [Counter] int Visits = 0);

    [Theory(Timeout = Hang.Test)]
    [InlineData("people.csv", false)]
    [InlineData("people.json", false)]
    [InlineData("people.jsonl", true)]
    public async Task An_edited_export_undoes_later_changes_only_on_request(string name, bool isPrivate)
    {
        var people = await Node.MapAsync<Person>("people", isPrivate: isPrivate);
        await people.PutAsync([new("ann", new("Bern")), new("bob", new("Oslo")), new("cid", new("Ulm")), new("dan", new("Wels"))]);
        await people.UpdateAsync("bob", bob => bob with { Town = "Pisa", Visits = 1 });
        await people.ExportAsync(At(name));
        Write(name, (await File.ReadAllTextAsync(At(name))).Replace("Bern", "Graz", StringComparison.Ordinal));
        await people.UpdateAsync("bob", bob => bob with { Town = "Rome", Visits = 3 });
        await people.UpdateAsync("cid", cid => cid with { Phone = "a 12" });
        await people.RemoveAsync("dan");

        var refused = await Assert.ThrowsAsync<ImportException>(() => people.ImportAsync(At(name)));
        string[] cells = ["Town of 'bob' was 'Pisa', and is now 'Rome'", "Visits of 'bob' was '1'", "Phone of 'cid' was empty", "'dan' was removed"];
        Assert.All(cells, cell => Assert.Contains(cell, refused.Cause, StringComparison.Ordinal));
        Assert.Equal("Bern", (await people.GetAsync("ann"))!.Town);

        await people.ImportAsync(At(name), new() { OldValues = OldValues.Skip });
        Assert.Equal([new("Graz"), new("Rome", Visits: 3), new("Ulm", "a 12")], await AllAsync());

        await people.ImportAsync(At(name), new() { OldValues = OldValues.Restore });
        Assert.Equal([new("Graz"), new("Pisa", Visits: 1), new("Ulm"), new("Wels")], await AllAsync());

        async Task<Person[]> AllAsync() => [.. (await people.ToDictionaryAsync()).OrderBy(each => each.Key, StringComparer.Ordinal).Select(each => each.Value)];
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_empty_cell_does_not_remove_a_property_that_was_added_later_and_clears_one_that_was_always_there()
    {
        var notes = await Node.MapAsync<Dictionary<string, string>>("notes");
        await notes.ImportAsync(Write("a.csv", $"key,x,y\na,one,\nb,one,{new string('y', 2000)}\n"));
        await notes.ImportAsync(Write("b.csv", "key,y\na,two\n"));
        await Assert.ThrowsAsync<ImportException>(() => notes.ImportAsync(At("a.csv")));
        Assert.Equal(1, (await notes.ImportAsync(Write("c.csv", "key,x,y\nb,,\n"))).Changed);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_empty_cell_does_not_remove_a_property_of_an_item_that_was_added_again()
    {
        var notes = await Node.MapAsync<Dictionary<string, string>>("notes");
        await notes.ImportAsync(Write("a.csv", "key,x,y\na,one,\n"));
        await notes.RemoveAsync("a");
        await notes.PutAsync("a", new() { ["x"] = "one", ["y"] = "two" });
        await Assert.ThrowsAsync<ImportException>(() => notes.ImportAsync(At("a.csv")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_old_export_does_not_bring_back_the_removed_element_of_a_set()
    {
        var set = await Node.Objects.CreateAsync<SetHandle>();
        await set.Object.ImportAsync(Write("a.csv", "element\nmilk\n"));
        await set.RemoveAsync("milk");
        string edited = Write("a.csv", "element\nmilk\nbread\n");
        var refused = await Assert.ThrowsAsync<ImportException>(() => set.Object.ImportAsync(edited));
        Assert.Contains("'milk' was removed", refused.Cause, StringComparison.Ordinal);
        Assert.Equal(1, (await set.Object.ImportAsync(edited, new() { OldValues = OldValues.Skip })).Added);
        Assert.Equal(1, (await set.Object.ImportAsync(edited, new() { OldValues = OldValues.Restore })).Added);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stopped_import_counts_the_rows_after_a_refused_write_and_its_line_stays_before_that_write()
    {
        var (writes, stored) = (new PendingWrites(), new List<int>());
        foreach (int line in (int[])[1, 2, 3, 4, 5])
            await writes.AddAsync(line % 2 == 0 ? Task.FromException(new IOException()) : Task.CompletedTask, line, () => stored.Add(line));
        await Assert.ThrowsAsync<IOException>(writes.WaitForAllAsync);
        await writes.DrainAsync(Hang.Wait);
        Assert.Equal([1, 3, 5], stored);
        Assert.Equal(1, writes.Line);
    }
}
