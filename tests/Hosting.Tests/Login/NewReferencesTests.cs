using Hhs.Actors.Attachments;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Space;

namespace Hhs.Hosting.Tests.Login;

public sealed class NewReferencesTests
{
    [Fact]
    public void A_transaction_vouches_only_for_a_reference_that_is_new_in_its_item()
    {
        var file = Attachment.Create(ContentHash.Of([1]), new byte[32], "plan.pdf", size: 100, type: null, preview: null);
        var item = Literal.Map.Of(("file", file.ToLiteral()));
        var write = RecordPayloads.Set(("job/", item));
        var references = new NewReferences();

        Assert.Equal([file.Id], references.In(SpacePayloads.Op("Jobs", write)));
        Assert.Empty(references.In(SpacePayloads.Transact([SpacePayloads.Condition("Jobs", "equals", item)], [("Jobs", write)], isReviewed: false)));
        Assert.Equal([file.Id], references.In(SpacePayloads.Transact([], [("Archive", write)], isReviewed: false)));
    }
}
