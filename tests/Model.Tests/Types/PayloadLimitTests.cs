using System.Reflection;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Tests.Dag;
using Hhs.Model.Tests.Identity;
using Hhs.Model.Tests.Json;
using Hhs.Model.Tests.Types.Attachments;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Tests.Types.Conditions;
using Hhs.Model.Tests.Types.Groups;
using Hhs.Model.Tests.Types.Ruled;
using Hhs.Model.Tests.Types.Sealed;
using Hhs.Model.Tests.Types.Space;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.Types;

/// <summary>Each limit of a payload from both sides, and that none is left out.</summary>
public sealed class PayloadLimitTests
{
    public static TheoryData<string> Whats => [.. PayloadLimits.All.Select(row => row.What)];

    [Theory, MemberData(nameof(Whats))]
    public void Each_size_limit_of_entry_payloads_allows_its_maximum_and_refuses_one_more(string what)
    {
        var row = PayloadLimits.All.Single(r => r.What == what);
        var atLimit = row.Judge(row.Most);
        if (row.Format is null) Assert.Null(atLimit);
        else Assert.DoesNotContain(row.Format, Assert.NotNull(atLimit).Detail, StringComparison.Ordinal);
        var beyond = Assert.NotNull(row.Judge(row.Most + 1));
        Assert.Equal(row.Code, beyond.Code);
        Assert.Contains(row.Format ?? "", beyond.Detail, StringComparison.Ordinal);
        Assert.InRange(beyond.Detail.Length, 1, DetailUnitsMax);
        Assert.Contains($"{row.Most}", beyond.Detail.Replace(",", "", StringComparison.Ordinal), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_limit_constant_of_the_data_model_is_covered_by_a_test_or_listed_as_exempt()
    {
        const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.DeclaredOnly;
        string[] limits = [.. typeof(Limits).Assembly.GetTypes().SelectMany(type => type.GetFields(All))
            .Where(field => field is { IsLiteral: true, Name: var name } && name.EndsWith("Max", StringComparison.Ordinal) && field.DeclaringType!.IsDefined(typeof(System.Runtime.CompilerServices.CompilerGeneratedAttribute)) is false)
            .Select(field => $"{field.DeclaringType!.Name}.{field.Name}").Order(StringComparer.Ordinal)];
        var tested = PayloadLimits.All.Select(row => row.Of).Concat(Elsewhere.Keys).Concat(NotOfPayloads).ToHashSet(StringComparer.Ordinal);
        Assert.Equal([], limits.Except(tested));
        Assert.Equal([], Elsewhere.Keys.Concat(NotOfPayloads).Except(limits));
        Assert.True(limits.Length > 30);
    }

    // One literal, one verdict: what is admitted can be stored, read back and sent, and nothing else is.
    [Fact]
    public void The_payload_size_check_and_the_JSON_reader_agree_at_the_size_limit()
    {
        int framing = JsonText.Write(SetPayloads.Add(new Literal.Array())).Length - 1;
        // Whatever takes more room in one text than in another.
        foreach (var item in (Literal[])[1e20, "\u0001\n", "\u4e8c\ud83d\ude00\\\"", Literal.Map.Of(("\ud800", true))])
        {
            int most = (Limits.PayloadBytesMax - framing) / (JsonText.Write(item).Length + 1);
            foreach (int count in (int[])[most, most + 1])
            {
                Literal payload = SetPayloads.Add(new Literal.Array([.. Enumerable.Repeat(item, count)]));
                Assert.Equal(count == most, LiteralReader.TryRead(JsonText.Write(payload), out _, out var why));
                Assert.Equal(count == most ? null : why.Code, PayloadBounds.Check(payload)?.Code);
            }
        }
    }

    [Fact]
    public void A_long_type_name_from_a_peer_is_truncated_in_error_messages()
    {
        string name = new string('t', 63) + "\ud83d\ude00" + new string('t', 500_000);
        var create = Entry.Make(Literal.Map.Of(("action", "create"), ("type", name)), Position.Empty);
        var refused = Assert.IsType<Judgement.Refused>(new MemoryReplica(create.Hash, new TypeRegistry { RelaysUnknown = false }).Admit(create)).Why;
        Assert.Equal((RejectCode.Unsupported, $"unknown type '{new string('t', 63)}...'"), (refused.Code, refused.Detail));

        // An object of that type as the authority of another.
        var unknown = MemoryReplica.Of((Literal.Map)create.Payload);
        var rules = new Model.Types.Authority.AuthorityRules(create.Hash.ToString(), new Dictionary<string, string> { ["add"] = "c" }, [], true);
        var counter = MemoryReplica.Of(rules.WriteTo(CounterPayloads.Create("c")), foreign: ForeignObjects.Of(unknown));
        refused = Assert.IsType<Judgement.Refused>(counter.Admit(Entry.Make(CounterPayloads.Add(1), counter.Log.Frontier))).Why;
        Assert.Equal((RejectCode.InvalidOperation, $"the object's capabilityRef is a {new string('t', 63)}..."), (refused.Code, refused.Detail));
        Assert.Equal(new string('a', 64), Reject.Excerpt(new string('a', 64)));
        Assert.Equal(new string('a', 64) + "...", Reject.Excerpt(new string('a', 65)));
    }

    private const int DetailUnitsMax = 200;

    // Limits that are tested next to what they are about, and where.
    private static readonly Dictionary<string, string> Elsewhere = new(StringComparer.Ordinal)
    {
        ["InnerHeads.ShortLengthMax"] = nameof(Sealed.PrivateMergeTests.Writes_on_wide_merges_are_read_in_proportion_to_their_number),
        ["CapabilityFormats.CreatorsMax"] = nameof(CapabilityLimitTests.The_create_payload_of_a_permissions_object_is_refused_beyond_each_limit),
        ["CapabilityFormats.InitialCapsMax"] = nameof(CapabilityLimitTests.The_create_payload_of_a_permissions_object_is_refused_beyond_each_limit),
        ["CapabilityFormats.ManagersMax"] = nameof(CapabilityLimitTests.A_list_in_a_permission_operation_is_refused_with_too_many_or_too_long_items),
        ["CapabilityFormats.NameUnitsMax"] =
            nameof(CapabilityLimitTests.A_string_field_of_a_permission_operation_is_refused_when_too_long_missing_or_of_the_wrong_type),
        ["CapabilityFormats.OriginsMax"] = nameof(CapabilityLimitTests.A_list_in_a_permission_operation_is_refused_with_too_many_or_too_long_items),
        ["CapabilityJudge.CutPairsMax"] =
            nameof(HostileCapabilityTests.Managers_who_all_grant_each_other_keep_a_permission_from_a_creator_up_to_the_cycle_limit),
        ["CapabilityJudge.DepthMax"] = nameof(HostileCapabilityTests.A_chain_of_permission_delegations_is_followed_only_up_to_the_depth_limit),
        ["CounterPayloads.BoundUnitsMax"] = nameof(ConditionLimitTests.The_bound_in_a_transaction_condition_on_a_counter_has_at_most_40_characters),
        ["TransactionPacker.BytesMax"] = nameof(MapTransactionTests.A_transaction_is_refused_beyond_each_limit),
        ["TransactionPacker.ItemsMax"] = nameof(MapTransactionTests.A_transaction_is_refused_beyond_each_limit),
        ["TransactionPacker.PartChangesMax"] = nameof(MapTransactionTests.A_transaction_is_refused_beyond_each_limit),
        ["TransactionPart.CountMax"] = nameof(MapTransactionTests.A_transaction_has_at_most_2048_parts),
        ["TransactionSteps.BytesMax"] = nameof(MapTransactionTests.A_reader_ignores_the_steps_beyond_a_bound),
        ["TransactionSteps.CountMax"] = nameof(MapTransactionTests.A_reader_ignores_the_steps_beyond_a_bound),
        ["Limits.ConditionBytesMax"] = nameof(ConditionLimitTests.A_transaction_condition_has_at_most_131072_bytes),
        ["Limits.ConditionDepthMax"] = nameof(ConditionLimitTests.A_transaction_condition_has_at_most_4_levels_of_nesting),
        ["Limits.ConditionPartsMax"] = nameof(ConditionLimitTests.A_transaction_condition_has_at_most_64_parts_including_itself),
        ["Limits.ConditionSeenBytesMax"] = nameof(ConditionLimitTests.A_custom_transaction_condition_reports_an_oversized_observed_value_by_hash),
        ["Limits.JsonTextDepthMax"] = nameof(LiteralReaderTests.The_JSON_parser_reads_nesting_up_to_the_depth_limit_and_refuses_deeper_nesting),
        ["Limits.TypeScriptDepthMax"] = nameof(SpellingOfObjectsTests.Each_TypeScript_rule_set_enforces_its_own_payload_depth_limit),
        ["Limits.PrevEntryHashesReadMax"] = nameof(HeaderTests.Parsing_refuses_an_entry_header_with_too_many_predecessors),
        ["Limits.PublicKeyBytesMax"] = nameof(IdentityTests.A_serialized_key_over_the_limit_is_refused),
        ["Limits.SpaceMembersMax"] = nameof(SpaceLimitTests.A_transaction_space_has_at_most_1024_objects),
        ["Limits.TransactionConditionsMax"] = nameof(SpaceLimitTests.A_transaction_has_at_most_64_conditions),
        ["Limits.TransactionOperationsMax"] = nameof(SpaceLimitTests.A_transaction_has_at_most_1024_operations),
        ["Limits.WinnersMax"] = nameof(SpaceLimitTests.The_report_of_a_losing_transaction_names_at_most_16_winning_entries_but_counts_all_of_them),
        ["CandidateList.ObservedMax"] =
            nameof(ConditionLimitTests.A_failed_transaction_condition_reports_long_values_by_hash_and_truncates_long_candidate_lists),
        ["AccessChange.SignatureUnitsMax"] = nameof(PrivateLimitTests.An_invitation_allows_at_most_1000_uses_and_a_signature_of_bounded_length),
        ["AccessChange.UsesMax"] = nameof(PrivateLimitTests.An_invitation_allows_at_most_1000_uses_and_a_signature_of_bounded_length),
        ["AccessChangeRules.DevicesByManagerMax"] =
            nameof(PrivateLimitTests.A_member_of_an_encrypted_object_can_add_up_to_16_own_devices_and_a_manager_up_to_256_for_that_member),
        ["AccessChangeRules.DevicesMax"] =
            nameof(PrivateLimitTests.A_member_of_an_encrypted_object_can_add_up_to_16_own_devices_and_a_manager_up_to_256_for_that_member),
        ["EpochKeys.CarriedMax"] = nameof(PrivateLimitTests.Parsing_refuses_an_entry_of_an_encrypted_object_with_too_many_keys_or_too_much_content),
        ["EpochKeys.UnitsMax"] = nameof(PrivateLimitTests.Parsing_refuses_an_entry_of_an_encrypted_object_with_too_many_keys_or_too_much_content),
        ["ItemNumber.DecimalsMax"] =
            nameof(ItemNumberTests.An_incrementable_number_in_a_map_item_is_a_plain_decimal_with_at_most_15_digits_before_the_point_and_9_after),
        ["ItemNumber.UnitsMax"] =
            nameof(ItemNumberTests.An_incrementable_number_in_a_map_item_is_a_plain_decimal_with_at_most_15_digits_before_the_point_and_9_after),
        ["ItemCounterReader.RivalsMax"] =
            nameof(ItemNumberTests.A_conflict_of_many_concurrent_assignments_to_a_number_in_a_map_item_lists_the_64_with_the_highest_hashes),
        ["RotationTriggers.TrustedRevocationsMax"] =
            nameof(PrivateAttackTests.Endless_revocations_of_invented_devices_cause_only_a_bounded_number_of_key_rotations),
        ["LateTextRecovery.RemovalsMax"] =
            nameof(GuestTests.Writes_concurrent_with_the_removal_of_their_author_can_be_restored_for_at_most_16_removals_at_once),
        ["PieceCodec.FileBytesMax"] = nameof(AttachmentTypeTests.An_attachment_of_the_maximum_size_has_the_maximum_number_of_pieces),
        ["GroupType.EntryBytesMax"] = nameof(GroupTypeTests.The_first_entry_of_a_group_has_at_most_96_KiB),
        ["ItemMap.PropertiesMax"] = "Groups.Tests: VerdictTests",
        ["DecryptedContents.InheritedHeadsMax"] = "Groups.Tests: RuledReadingTests",
        ["ContentCipher.TextBytesMax"] = nameof(PrivateLimitTests.The_longest_allowed_plaintext_fits_into_an_entry_when_encrypted),
        ["EntryJudge.MapsEverMax"] = "Groups.Tests: VerdictTests",
        ["RuleBook.FieldsMax"] = nameof(RuleLimitTests.A_map_declares_at_most_64_properties),
        ["FieldIndex.StringUnitsMax"] = "Groups.Tests: AssociationVerdictTests",
        ["FieldType.OrderCharactersMax"] = nameof(RuleLimitTests.An_order_has_at_most_256_characters),
        ["HistoryEntry.SecondsMax"] = nameof(RuleLimitTests.An_entry_of_a_history_is_from_the_year_9999_at_the_latest),
        ["RuleDecimals.PlacesMax"] = nameof(RuleBookTests),
        ["RuleDecimals.WholeDigitsMax"] = nameof(RuleVectorTests.Each_frozen_expression_has_its_result_and_its_step_count),
        ["RuleTimes.DurationDigitsMax"] = nameof(RuleVectorTests.Each_frozen_expression_has_its_result_and_its_step_count),
        ["SharedText.DeletedRunsMax"] = "Groups.Tests: TextVerdictTests",
        ["SharedText.UnitsMax"] = "Groups.Tests: TextVerdictTests",
        ["TextRun.IdMax"] = "Groups.Tests: RandomTypingTests",
        ["RuleBook.LetsMax"] = nameof(RuleLetTests.The_rules_have_at_most_64_names),
        ["RuleBook.SearchedFieldsMax"] = nameof(RuleLimitTests.The_rules_search_at_most_4_properties_of_a_map),
        ["RuleBook.MapsMax"] = nameof(RuleLimitTests.The_rules_declare_at_most_64_maps),
        ["RuleBook.NameCharactersMax"] = nameof(RuleLimitTests.The_name_of_a_map_or_a_property_has_at_most_64_characters),
        ["RuleBook.ReasonCharactersMax"] = nameof(RuleLimitTests.A_reason_has_at_most_200_code_points),
        ["RuleBook.RulesMax"] = nameof(RuleLimitTests.An_action_has_at_most_64_rules),
        ["RuleBook.TextBytesMax"] = nameof(RuleLimitTests.The_rules_have_at_most_65536_bytes),
        ["RuleEvaluator.StepsMax"] = nameof(RuleLimitTests.A_transaction_has_at_most_100000_steps),
        ["RuleParser.CharactersMax"] = nameof(RuleLimitTests.An_expression_has_at_most_2048_code_points),
        ["RuleParser.DepthMax"] = nameof(RuleLimitTests.An_expression_nests_at_most_32_deep),
        ["PrivateEntry.ChangesMax"] = nameof(PrivateLimitTests.An_entry_of_an_encrypted_object_has_at_most_64_membership_changes_and_16_key_requests),
        ["PrivateEntry.NeedsMax"] = nameof(PrivateLimitTests.An_entry_of_an_encrypted_object_has_at_most_64_membership_changes_and_16_key_requests),
        ["PrivateEntry.OwnersMax"] = nameof(PrivateLimitTests.An_encrypted_object_has_at_most_8_owners),
        ["PrivateEntry.TextUnitsMax"] = nameof(PrivateLimitTests.Parsing_refuses_an_entry_of_an_encrypted_object_with_too_many_keys_or_too_much_content),
        ["ObservedValue.ValueBytesMax"] =
            nameof(ConditionLimitTests.A_failed_transaction_condition_reports_long_values_by_hash_and_truncates_long_candidate_lists),
        ["SpaceFormats.NameUnitsMax"] = nameof(SpaceLimitTests.The_name_of_an_object_in_a_transaction_space_has_at_most_64_characters),
        ["Stamp.NameUnitsMax"] = nameof(StampTests.Any_author_name_is_normalized_to_safe_text_that_round_trips_through_the_author_stamp_of_a_write),
        ["Stamp.TimeMax"] = nameof(StampTests.A_time_outside_the_range_of_a_write_timestamp_is_serialized_as_zero),
    };

    // What is held in memory at most, and thrown away beyond; up to where texts are alike; how long a number's text can be; and what is read of a host's own JSON.
    private static readonly string[] NotOfPayloads =
    [
        "EffectiveContents.CachedVersionsMax", "KeyRotation.BoxesBytesMax", "KeyRotation.UncarriedEpochsMax", "PrivateObject.CachedEntriesMax", "JudgeCache.JudgesMax", "EncryptionMaintenance.RequestsMax",
        "ChainDecomposition.IdleProbesMax", "ExactNumberConverter.DigitsMax", "SyntheticEntry.InsertBytesMax", "SyntheticEntry.SumDigitsMax", "SyntheticEntry.SumOperationsMax", "JsonBuffer.RetainedBytesMax",
        "GroupSpace.ReadEntriesMax", "Map.InsertionSortMax", "RecentSnapshot.ElementsMax",
        "NumberText.BytesMax", "NumberText.DigitsMax", "NumberText.ExactDigitsMax", "Reject.ExcerptUnitsMax", "ReplicatedCapabilities.CachedJudgesMax", "ReplicatedCapabilities.CachedKeysMax",
        "ReplicatedRecord.ChildrenOpenMax", "ReplicatedSet.ChildrenOpenMax", "Settlement.ReviewedMax", "StateCache`1.RecentMax", "Settler`1.RecentMax",
        "Settler`1.NodesPerEntryMax", "ItemTable.IndexesMax", "ItemMap.FieldIndexesMax", "LineComparison.WordSplicesMax",
        "Settler`1.StepsDownMax", "SpaceEntryReader.RecentMax", "StateChanges.EntriesMax", "StateHead.TypeIdUnitsMax", "StateLimits.KeyBytesMax",
        "StateLimits.LevelsMax", "StateLimits.NodeRecordsMax", "StateLimits.ProofItemsMax", "TextConverter`1.TextBytesMax", "TreeItem.ShortMax",
        "SpellingDifferences.SameOrderMax", "UnindexedTags.CachedKeysMax", "UnindexedTags.SearchesMax", "Varint.BytesMax",

        // Bounds of a device's attempts to open keys. They refuse no payload, and HostileEntryTests reaches them.
        "Keyring.BoxesPerHintMax", "Keyring.MismatchesMax",

        // How often a writer draws new ids for a text. It refuses no payload.
        "TextIds.AttemptsMax",

        // Bounds of shortcuts. Beyond them, the general code gives the same verdict.
        "ContentsOutline.CachedMax", "ContentsOutline.EntriesMax", "ContentsOutline.SearchedMax", "DeviceHistories.EntriesMax", "SigningKeyCache.KeysMax",

        // Thresholds between a fast and a general way to the same result.
        "DagLog.SearchedChainsMax", "EntryClocks.CachedMax", "EntryClocks.SmallChainsMax", "FlatClock.ChainsPerEntryMax", "SimpleCapabilities.AttachedHeadsMax",

        // Where an undo splits its writes and ends a search; and presence, which is in no entry.
        "Patch.OperationBytesMax", "RestoredCopies.UnseenRunsMax", "PresenceKeys.JsonBytesMax", "PresenceKeys.ValueBytesMax",

        // Bounds that a writer of additions derives from a record's limits, and how many sums a reader keeps.
        "ItemAddition.NameUnitsMax", "ItemAddition.PerOperationMax", "ItemCounterReader.RememberedMax",

        // Where a reader and a packer stop looking; neither refuses anything.
        "LostUpdateDetector.WritesMax", "TextPacker.InspectedDigitsMax", "TextUnpacker.PieceBytesMax", "TextUnpacker.InitialCapacityMax",
    ];
}
