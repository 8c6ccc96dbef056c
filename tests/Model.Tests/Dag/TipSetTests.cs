using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Dag;

public sealed class TipSetTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void The_set_of_history_heads_lists_exactly_the_entries_without_successors_in_the_order_they_were_appended(int seed)
    {
        var random = new Random(seed);
        var log = new DagLog();
        var tips = new TipSet();
        var naive = new HashSet<int>();
        for (int entry = 0; entry < 600; entry++)
        {
            // Mostly side by side, now and then a few or very many are joined.
            int joined = random.Next(20) switch { 0 => random.Next(9, 60), < 4 => random.Next(1, 9), _ => 0 };
            int[] prev = [.. naive.Order().OrderBy(_ => random.Next()).Take(joined), .. entry > 0 ? [random.Next(entry)] : Array.Empty<int>()];
            var name = ContentHash.Of(BitConverter.GetBytes(entry));
            log.Append(new Header(name, Position.Of([.. prev.Select(log.HashOf)])), []);
            tips.Add(entry, log.PrevOf(entry), log);
            naive.ExceptWith(prev);
            naive.Add(entry);
            if (random.Next(3) > 0) continue;   // several changes at a time
            Assert.Equal(naive.Order(), tips.Entries);
            Assert.Equal(Position.Of([.. naive.Select(log.HashOf)]), tips.Position);
            Assert.Equal(tips.Entries, log.FrontierVersion.Tips.ToArray());
        }
    }
}
