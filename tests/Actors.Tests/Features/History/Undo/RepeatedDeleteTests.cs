using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Patches;

/// <summary>Many small entries that delete the same long range cost their sum, not their product.</summary>
public sealed class RepeatedDeleteTests
{
    private readonly Device _ann = Device.Of(TextPayloads.Create("notes"));

    [Fact, Trait("Category", "Long")]
    public void Restore_and_changes_since_a_version_handle_10000_deletes_of_the_same_text_range()
    {
        string half = string.Concat(Enumerable.Repeat("0123456789", 5_000));
        _ann.Write(new TextMessages.Insert(0, half), new TextMessages.Insert(half.Length, half));
        var version = _ann.Version;
        var delete = Assert.Single(_ann.Ask<IReadOnlyList<Literal.Map>>(new TextMessages.PlanDelete(0, 2 * half.Length)));
        _ann.Write([.. Enumerable.Repeat(new ObjectMessages.Operation(delete), 10_000)]);

        Assert.InRange(_ann.Ask<int>(new CountLooks(1_000)), 10_000, 15_000);
        var change = _ann.Ask<ObjectMessages.Changed>(new ObjectMessages.Since(new ObjectMessages.Changes(), version)).Change;
        Assert.Equal([new(0, 2 * half.Length, "")], Assert.IsType<TextDelta>(change).Splices);
        _ann.Write(new PatchMessages.Restore(version));
        Assert.Equal(half + half, _ann.Ask<string>(new TextMessages.GetText()));
    }

    [Fact]
    public void RangeSet_behaves_like_a_set_of_single_positions()
    {
        var random = new Random(1);
        for (int round = 0; round < 50; round++)
        {
            var (ranges, places) = (new RangeSet(), new HashSet<int>());
            for (int i = 0; i < 20; i++)
            {
                int from = random.Next(60), count = random.Next(1, 12);
                var added = ranges.Add(from, from + count).SelectMany(range => Enumerable.Range(range.From, range.To - range.From));
                Assert.Equal(Enumerable.Range(from, count).Where(places.Add).ToArray(), added);
                Assert.Equal(places.Order(), Enumerable.Range(0, 80).Where(ranges.Contains));
            }
        }
    }

    /// <summary>How often it is asked whether an entry counts, to find the first characters at a version where no delete does.</summary>
    private sealed record CountLooks(int Characters) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            var state = ((ReplicatedText)target).State;
            int looks = 0, lastInsert = state.EntryOf(state.Tree.Count - 1);
            var sight = new PatchVersion(target.Scope.Log, at, at, entry => ++looks > 0 && entry <= lastInsert);
            for (int element = 0; element < Characters; element++) Assert.Equal(element, state.SpotIn(sight, element));
            return looks;
        }
    }
}
