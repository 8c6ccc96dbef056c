using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Dag;

public sealed class VersionWithoutTests
{
    [Fact]
    public void VersionWithout_excludes_exactly_the_given_entries_and_their_descendants()
    {
        for (int seed = 0; seed < 200; seed++)
        {
            var (random, log) = (new Random(seed), new DagLog());
            ContentHash[] Recent(int count) => [.. Enumerable.Range(0, count).Select(_ => log.HashOf(random.Next(Math.Max(0, log.Count - 8), log.Count)))];
            for (byte i = 0; i < 40; i++) log.Append(new Header(ContentHash.Of([i]), Position.Of(Recent(i == 0 ? 0 : random.Next(1, 3)))), []);
            int[] without = [.. Enumerable.Range(0, random.Next(4)).Select(_ => random.Next(1, log.Count))];
            int count = random.Next(1, log.Count + 1);

            var version = log.VersionWithout([.. without.Select(log.HashOf), ContentHash.Of([])], count);
            Assert.Equal(Enumerable.Range(0, count).Where(entry => !without.Any(other => log.Precedes(other, entry))), log.EntriesIn(version));
        }
    }
}
