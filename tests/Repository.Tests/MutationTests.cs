using Hhs.Bench.Mutations;

namespace Hhs.Repository.Tests;

/// <summary>The deliberate faults by which the hostile world is tested can still be put into the sources.</summary>
public sealed class MutationTests
{
    [Fact]
    [Refuses("bench/Tools/Mutations/Mutations.txt", "\nlost: agreement\nsrc/Actors/HandlerActor.cs\n- Nowhere();\n+ Anywhere();\n")]
    public void Every_mutation_listed_for_mutation_testing_still_applies_to_its_source_file()
    {
        var all = Mutation.Read(Repository.Read("bench/Tools/Mutations/Mutations.txt"));
        Assert.True(all.Count >= 30, "there were thirty");
        Assert.Distinct(all.Select(one => (one.Name, one.File)));
        Assert.All(all, one => Assert.NotEqual(Repository.Read(one.File), one.Apply(Repository.Read(one.File))));
    }

    [Fact]
    [Refuses("bench/Tools/Mutations/GroupMutations.txt", "\nlost: LineTests\nsrc/Actors/HandlerActor.cs\n- Nowhere();\n+ Anywhere();\n")]
    public void Every_mutation_of_a_groups_rule_still_applies_to_its_source_file()
    {
        var all = Mutation.Read(Repository.Read("bench/Tools/Mutations/GroupMutations.txt"));
        Assert.Distinct(all.Select(one => one.Name));
        Assert.All(all.GroupBy(one => one.File).Some(), some => _ = some.Aggregate(Repository.Read(some.Key), (text, one) => one.Apply(text)));
    }

    [Fact]
    [Refuses("bench/Tools/Mutations/Situations.txt", "\nlost: src/Actors/HandlerActor.cs: Nowhere();\n")]
    public void Every_statement_listed_in_Situations_txt_occurs_exactly_once_in_its_source_file()
    {
        foreach (var (name, file, statement) in Mutation.Situations(Repository.Read("bench/Tools/Mutations/Situations.txt")).Some())
            Assert.True(Repository.Read(file).Split(statement) is [[.., ' '], _], name);   // once, and whole
    }
}
