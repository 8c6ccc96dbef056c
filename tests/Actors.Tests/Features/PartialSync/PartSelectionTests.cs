using Hhs.Actors.Parts;
using Hhs.Actors.Tests.Samples;
using Hhs.Model.Types;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Parts;

public sealed class PartSelectionTests
{
    [Fact]
    public void All_built_in_types_support_partial_copies_except_permissions_objects_and_transaction_spaces()
    {
        var whole = new PartTerms([PartSelection.All], []);
        foreach (string typeId in (string[])["counter", "growset", "log", "record", "register", "sequence", "set", "text"]) Assert.Null(whole.CheckType($"hhs-actors/{typeId}_v1"));
        foreach (string typeId in (string[])["hhs-actors/cap_v1", "hhs-actors/space_v1", ScoresType.Id]) Assert.Contains("get a full copy", whole.CheckType(typeId), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_built_in_type_is_found_by_its_name_and_its_short_name()
    {
        Assert.Equal(["capabilities", "counter", "growset", "list", "log", "record", "register", "set", "space", "text"], TypeRegistry.BuiltIn.Descriptions.Select(type => type.Name));
        Assert.All(TypeRegistry.BuiltIn.Descriptions, type => Assert.True(type.IsCalled(type.Name) && type.IsCalled(type.ShortName)));
    }
}
