<script setup>
import { ref } from 'vue';

const { channel } = defineProps(['channel']);
const place = ref({ channel });
const unread = ref();
const isShown = ref(true);
</script>

<template>
  <p>{{ unread }} unread beside {{ place?.channel }}</p>
  <button @click="place = { channel }">Home</button>
  <button @click="isShown = false">Hide</button>
  <starling-chat
    v-if="isShown" token-url="/token" threads="false" :place="place" :labels="{ send: 'Go' }"
    @starling-navigate="place = $event.detail.place" @starling-unread="unread = $event.detail.unread"
  />
</template>
