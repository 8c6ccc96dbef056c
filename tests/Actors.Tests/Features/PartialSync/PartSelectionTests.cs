using Hhs.Actors.Parts;
using Hhs.Actors.Tests.Samples;
using Hhs.Model.Types;

namespace Hhs.Actors.Tests.Parts;

public sealed class PartSelectionTests
{
    [Fact]
    public void Every_built_in_type_has_a_part_but_those_that_say_who_may_do_what()
    {
        var whole = new PartTerms([PartSelection.All], []);
        foreach (string typeId in (string[])["counter", "growset", "log", "record", "register", "sequence", "set", "text"]) Assert.Null(whole.CheckType($"hhs-actors/{typeId}_v1"));
        foreach (string typeId in (string[])["hhs-actors/cap_v1", "hhs-actors/space_v1", ScoresType.Id]) Assert.Contains("get a full copy", whole.CheckType(typeId), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_description_is_found_by_both_its_names()
    {
        Assert.Equal(["capabilities", "counter", "growset", "list", "log", "record", "register", "set", "space", "text"], TypeRegistry.BuiltIn.Descriptions.Select(type => type.Name));
        Assert.All(TypeRegistry.BuiltIn.Descriptions, type => Assert.True(type.IsCalled(type.Name) && type.IsCalled(type.ShortName)));
    }
}
