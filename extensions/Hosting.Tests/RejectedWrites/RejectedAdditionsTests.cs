using Hhs.Hosting.Tests.Login.Previews;
using Hhs.Login;
using static Hhs.Hosting.Tests.Login.Previews.PreviewedRecord;

namespace Hhs.Hosting.Tests.Login.Replay;

public sealed class RejectedAdditionsTests
{
    [Fact]
    public void Each_edit_of_a_rejected_row_reads_a_few_entries_and_not_all_earlier_edits()
    {
        var map = new PreviewedRecord();
        var writer = new ReplayWriter(map.NewDevice(), map.Writer);
        var additions = new RejectedAdditions(map.Record, writer);
        map.Offer(map.Sign(Set("{'a/':{'n':0},'~hhs-transaction':true}")));
        for (int edit = 1; edit <= 50; edit++)
        {
            var operation = Set($"{{'a/':{{'n':0}},'a/n':{edit}}}");
            map.Offer(map.Sign(operation));
            int entry = map.Log.Count - 1;
            var intent = ItemIntentReader.Read(map.Record, entry, operation)!.Single();
            writer.Begin(map.Log.HashOf(entry), "", writer.Heads, isUndo: false);

            int reads = map.PayloadReads;
            Assert.True(additions.AreNeededBy(intent, entry));
            Assert.InRange(map.PayloadReads - reads, 0, 10);
        }
    }
}
