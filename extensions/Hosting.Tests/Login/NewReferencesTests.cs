using Hhs.Actors.Attachments;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Hosting.Tests.Login;

public sealed class NewReferencesTests
{
    [Fact]
    public void A_file_reference_in_a_transaction_counts_as_new_only_if_its_item_did_not_have_it_before()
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
