namespace Hhs.Model.Tests.Dag;

public class RunListTests
{
    [Fact]
    public void A_run_length_list_returns_the_values_that_were_added_singly_or_in_runs()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var expected = new List<int>();
            var list = default(RunLengthList);
            while (expected.Count < 2000)
            {
                int first = random.Next(-5, 5), step = random.Next(-1, 3), count = random.Next(4) == 0 ? random.Next(900) : random.Next(4);
                if (random.Next(2) == 0) list.AddRun(first, step, count);
                else for (int i = 0; i < count; i++) list.Add(first + (step * i));
                expected.AddRange(Enumerable.Range(0, count).Select(i => first + (step * i)));
            }
            Assert.True(expected.SequenceEqual(Enumerable.Range(0, list.Count).Select(i => list[i])), $"seed {seed}");
        }
    }
}
